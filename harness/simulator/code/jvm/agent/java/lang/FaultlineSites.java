package java.lang;

import jdk.internal.misc.Unsafe;
import jdk.internal.vm.annotation.DontInline;

/** What the rewritten classes call. Every class loader and every module can see a class in java.lang. */
public final class FaultlineSites {
  /** The bits of a site's state, as in site-states.ts. */
  private static final byte RAN = 1, ARMED = 2;

  private static final Unsafe MEMORY = Unsafe.getUnsafe();
  private static final long STATES = states();

  static {
    // The first call of a native method runs the JDK's linker, which must not happen at an arbitrary site.
    arrive(-1);
  }

  private FaultlineSites() {}

  /** A copy in each line would cost the compiler more than it saves, and could move the read out of a loop. */
  @DontInline
  public static void hit(int firstOfClass, int site) {
    long address = STATES + firstOfClass + site;
    byte state = MEMORY.getByte(null, address);
    if (state == RAN) return;
    MEMORY.putByte(null, address, RAN);
    if ((state & ARMED) != 0) arrive(firstOfClass + site);
  }

  private static native long states();

  private static native void arrive(int slot);
}
