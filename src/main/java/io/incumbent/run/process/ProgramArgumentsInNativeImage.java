package io.incumbent.run.process;

import com.oracle.svm.core.Uninterruptible;
import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.graalvm.nativeimage.c.type.CCharPointer;
import org.graalvm.nativeimage.c.type.CCharPointerPointer;

/**
 * Hides everything after {@code run} from the native runtime.
 *
 * <p>Before {@code main} starts, a native binary applies every {@code -X}, {@code -XX:} and {@code -D} option on its
 * command line, wherever it appears. With {@code incumbent run -- java -Xmx8g -XX:+UseG1GC ...} it would resize its own
 * heap and exit on the option that it does not know. {@code ProgramOptions.rawArguments} reads the hidden arguments
 * back from the kernel.
 */
@TargetClass(className = "com.oracle.svm.core.JavaMainWrapper")
final class ProgramArgumentsInNativeImage {
    private ProgramArgumentsInNativeImage() {}

    @Substitute
    @Uninterruptible(reason = Arguments.REASON)
    static int run(int argc, CCharPointerPointer argv) {
        return doRun(Arguments.countVisible(argc, argv), argv);
    }

    @Alias
    private static native int doRun(int argc, CCharPointerPointer argv);

    /** Scans {@code argv} as C strings, because this code runs before the Java heap exists. */
    static final class Arguments {
        private static final String REASON = "runs before the heap and the thread state exist";

        private Arguments() {}

        /** Returns how many arguments, including the name of the binary, the runtime may see. */
        @Uninterruptible(reason = REASON)
        static int countVisible(int argc, CCharPointerPointer argv) {
            int commandIndex = 1;
            while (commandIndex < argc && argv.read(commandIndex).read(0) == '-') {
                commandIndex++;
            }
            return commandIndex < argc && isRun(argv.read(commandIndex)) ? commandIndex + 1 : argc;
        }

        @Uninterruptible(reason = REASON)
        private static boolean isRun(CCharPointer word) {
            return word.read(0) == 'r' && word.read(1) == 'u' && word.read(2) == 'n' && word.read(3) == 0;
        }
    }
}
