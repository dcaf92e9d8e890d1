/*
 * The entry point of a portable copy. It replaces itself with the copied dynamic loader, which loads the native binary.
 *
 * The environment belongs to another image. A variable such as LD_PRELOAD would load that image's libraries into
 * Incumbent before any Java code runs, so this static program renames such variables first. ProgramEnvironment restores
 * them for the supervised program, and PortableLayout has the same file names.
 *
 * It uses no C library, because native-image builders do not include a static one.
 */
#include <asm/unistd.h>
#include <linux/fcntl.h>
#include <linux/limits.h>
#include <stdbool.h>
#include <stddef.h>

#define HIDDEN "PROGRAM:"
#define OWN "INCUMBENT_"

enum { STDERR = 2, CANNOT_EXECUTE = 126, LOADER_ARGUMENTS = 4 };

/* The prefixes of the variables that configure the C library or Quarkus. */
static const char *const HIDDEN_PREFIXES[] = {
    "LD_",      "GLIBC_",  "GCONV_PATH=",   "LOCPATH=",  "LANG",     "LC_",          "MP_", "mp.",
    "QUARKUS_", "quarkus", "_PROD_QUARKUS", "SMALLRYE_", "smallrye", OWN "QUARKUS_", NULL,
};

#if defined(__x86_64__)
__asm__(".text; .globl _start; _start: mov %rsp, %rdi; call enter");

static long system_call(long number, long first, long second, long third, long fourth) {
    register long r10 __asm__("r10") = fourth;
    __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(third), "r"(r10) : "rcx", "r11", "memory");
    return number;
}
#elif defined(__aarch64__)
__asm__(".text; .globl _start; _start: mov x0, sp; bl enter");

static long system_call(long number, long first, long second, long third, long fourth) {
    register long x8 __asm__("x8") = number;
    register long x0 __asm__("x0") = first;
    register long x1 __asm__("x1") = second;
    register long x2 __asm__("x2") = third;
    register long x3 __asm__("x3") = fourth;
    __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3) : "memory");
    return x0;
}
#else
#error "Only x86-64 and AArch64 are supported."
#endif

static size_t length(const char *text) {
    size_t count = 0;
    while (text[count]) {
        count++;
    }
    return count;
}

static bool starts_with(const char *text, const char *prefix) {
    while (*prefix) {
        if (*text++ != *prefix++) {
            return false;
        }
    }
    return true;
}

static char *join(char *buffer, const char *first, const char *second) {
    char *end = buffer;
    while (*first) {
        *end++ = *first++;
    }
    while (*second) {
        *end++ = *second++;
    }
    *end = '\0';
    return buffer;
}

/* The result is on the stack of the calling function. */
#define JOIN(first, second) join(__builtin_alloca(length(first) + length(second) + 1), first, second)

static bool is_hidden(const char *variable) {
    for (const char *const *prefix = HIDDEN_PREFIXES; *prefix; prefix++) {
        if (starts_with(variable, *prefix)) {
            return true;
        }
    }
    return false;
}

static _Noreturn void fail(const char *message) {
    system_call(__NR_write, STDERR, (long)message, (long)length(message), 0);
    system_call(__NR_exit, CANNOT_EXECUTE, 0, 0, 0);
    __builtin_unreachable();
}

static const char *own_directory(void) {
    static char path[PATH_MAX];
    long end = system_call(__NR_readlinkat, AT_FDCWD, (long)"/proc/self/exe", (long)path, PATH_MAX - 1);
    if (end <= 0) {
        fail("incumbent cannot start: this copy needs /proc to be mounted.\n");
    }
    while (end > 0 && path[end] != '/') {
        end--;
    }
    path[end] = '\0';
    return path;
}

/* The initial stack holds the number of arguments, then the arguments and the variables, each list ending with NULL. */
_Noreturn void enter(char **stack) {
    size_t argument_count = (size_t)stack[0];
    char **arguments = stack + 1;
    char **variables = arguments + argument_count + 1;
    size_t variable_count = 0;
    while (variables[variable_count]) {
        variable_count++;
    }

    const char *environment[2 * variable_count + 1];
    const char **next = environment;
    for (char **variable = variables; *variable; variable++) {
        *next++ = is_hidden(*variable) ? JOIN(HIDDEN, *variable) : *variable;
        if (starts_with(*variable, OWN "QUARKUS_")) {
            *next++ = *variable + length(OWN);
        }
    }
    *next = NULL;

    const char *directory = own_directory();
    const char *command[LOADER_ARGUMENTS + argument_count + 1];
    next = command;
    *next++ = JOIN(directory, "/lib/incumbent");
    *next++ = "--library-path";
    *next++ = JOIN(directory, "/lib");
    *next++ = JOIN(directory, "/lib/incumbent-binary");
    for (size_t i = 1; i < argument_count; i++) {
        *next++ = arguments[i];
    }
    *next = NULL;

    system_call(__NR_execve, (long)command[0], (long)command, (long)environment, 0);
    fail("incumbent cannot start: cannot execute lib/incumbent next to this file. "
         "Mount the whole directory that 'incumbent copy-to' has written.\n");
}
