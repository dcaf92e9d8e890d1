# shellcheck shell=sh
# Shared by the scripts in this directory. The Makefile is their user interface: it runs them from the root of the
# project and passes its variables through the environment. They are POSIX sh, so that make is the only prerequisite.

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

project_version() {
    sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml
}

# Fails unless this user can write to the build directory and everything that a build replaces in it.
require_writable_target() {
    mkdir -p target 2>/dev/null || fail "Cannot create $PWD/target. Build in a directory that you can write to."
    for path in target target/classes target/test-classes target/quarkus-app target/surefire-reports; do
        test ! -e "$path" || test -w "$path" \
            || fail "Cannot write to $PWD/$path. If another user built it, as with sudo, run: sudo make clean"
    done
}

MAVEN_LOG=-Dorg.slf4j.simpleLogger

# Runs Maven with only warnings, errors and test results. BuildMojo is silenced because its only warning is wrong: it
# asks for extensions that the POM already enables.
maven() {
    require_writable_target
    nice -n "${MAVEN_NICENESS:-0}" .mvn/with-jdk mvn -B -Dstyle.color=never "$MAVEN_LOG.defaultLogLevel=warn" \
        "$MAVEN_LOG.log.io.quarkus.maven.BuildMojo=error" "$MAVEN_LOG.log.org.apache.maven.plugin.surefire=info" "$@"
}

# Replaces this shell with a main class from the test tree. It runs outside Maven so that OS signals reach it directly.
exec_test_class() {
    exec .mvn/with-jdk java "-Dincumbent.jar=$PWD/target/quarkus-app/quarkus-run.jar" \
        -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
        -cp "target/test-classes:target/classes:$(cat target/test-class-path)" "$@"
}

# Runs a command as root, through sudo if necessary. It uses this user's tools and Maven repository, and this user
# becomes the owner of the files that it leaves in the build directory and in that repository.
as_root() (
    test "$(id -u)" -ne 0 || exec "$@"
    command -v sudo >/dev/null || fail "sudo not found. Install it, or run this as root."
    sudo --preserve-env --set-home env "PATH=$PATH" "MAVEN_OPTS=-Duser.home=$HOME ${MAVEN_OPTS:-}" "$@" \
        && code=0 || code=$?
    sudo chown -R --from=0 "$(id -u):$(id -g)" target "$HOME/.m2"
    exit "$code"
)

# Usage: classes -l|-L REGEX
# Prints the test classes whose source matches (-l) or does not match (-L). Tags alone would select the same tests, but
# Quarkus builds an application for every test profile that Surefire loads, even if none of its tests run.
classes() {
    grep -rE "$1" "$2" --include='*Test.java' --include='*IT.java' src/test/java \
        | sed 's|.*/||; s|\.java$||' | paste -sd, -
}

# Usage: require_tests CLASS[#METHOD],...
# Surefire ignores a name that matches nothing, which would look like a success.
require_tests() {
    echo "$1" | tr , '\n' | while IFS='#' read -r class method; do
        file=$(find src/test/java -name "${class##*.}.java")
        test -n "$file" || fail "No such test class: '$class'"
        # A method can be inherited, or be a pattern.
        grep -rqE "void ($(echo "${method:-*}" | sed 's/[*]/.*/g' | tr + '|'))[(]" src/test/java \
            || fail "No such test method: '$method'"
    done || exit
}

absolute_path() {
    test -e "$1" || fail "No such file: $1"
    printf '%s/%s\n' "$(cd "$(dirname "$1")" && pwd)" "$(basename "$1")"
}

# Fails unless BINARY exists, next to the third-party notices that were generated for exactly that binary.
require_binary_with_notices() {
    test -f "$BINARY" || fail "BINARY=$BINARY is not a file. Build it with: make native"
    checksum=$({ sha256sum 2>/dev/null || shasum -a 256; } <"$BINARY")
    grep -qsx "SHA-256 of the binary: ${checksum%% *}" "$BINARY-notices.txt" \
        || fail "$BINARY-notices.txt is missing or belongs to another binary. Build both files with: make native"
}

# Fails unless SOURCE is a repository's URL that needs no escaping in XML, TOML or a sed replacement.
require_source() {
    printf '%s\n' "${SOURCE:-}" | grep -qxE 'https://[A-Za-z0-9.-]+(/[A-Za-z0-9._-]+){2,}' \
        || fail "SOURCE must be the repository's URL, as in https://HOST/OWNER/NAME, but it is '${SOURCE:-}'."
}

# Prints the name of the container engine: ENGINE if it is set, otherwise the first one that responds.
container_engine() {
    if test -n "${ENGINE:-}"; then
        echo "$ENGINE"
    elif docker info >/dev/null 2>&1; then
        echo docker
    elif podman info >/dev/null 2>&1; then
        echo podman
    else
        fail "No container engine found. Start Docker or Podman, or set ENGINE to the engine to use."
    fi
}

# Looks for native-image in the same places as Quarkus.
has_native_image() {
    test -x "${GRAALVM_HOME:-}/bin/native-image" || test -x "${JAVA_HOME:-}/bin/native-image" \
        || command -v native-image >/dev/null
}

# Usage: install_python_packages DIRECTORY PACKAGE...
# Creates a virtual environment. A failed installation is removed, so that the next run starts over.
install_python_packages() {
    environment=$1
    shift
    python3 -m venv "$environment" && "$environment/bin/pip" install --quiet --disable-pip-version-check "$@" && return
    rm -rf "$environment"
    return 1
}
