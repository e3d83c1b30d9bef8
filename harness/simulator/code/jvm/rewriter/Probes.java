import static org.objectweb.asm.Opcodes.*;

import java.util.*;
import java.util.regex.*;
import org.objectweb.asm.*;
import org.objectweb.asm.tree.*;

/** Adds a probe, a call of FaultlineSites.hit, at each site of a class. It has no branch, so the frames stay valid. */
final class Probes {
  /** As in table.ts. */
  private static final int FUNCTION = 1, LINE = 2, SYNC = 4;
  /** Kotlin numbers inlined lines after the last line of the file. */
  private static final Pattern LAST_KOTLIN_LINE = Pattern.compile("\\*L\n1#1,(\\d{1,9}):1\n");

  record Site(int kind, int line, String file, String function, String remark) {}

  /** The simulator writes the slot of the class's first site at `constantOffset`. */
  record Rewritten(byte[] code, int constantOffset, List<Site> sites) {}

  private final List<Site> sites = new ArrayList<>();
  private final ClassNode type = new ClassNode();
  private final Synchronization synchronization;
  private final String file;
  private final int lastLine;
  private int placeholder = Integer.MIN_VALUE;

  /** Returns null if the class stays as it is. A method without room for its probes gets none. */
  static Rewritten rewrite(ClassReader reader, Synchronization synchronization) {
    for (Set<String> tooLarge = new HashSet<>(); ; )
      try {
        return new Probes(reader, synchronization).write(reader, tooLarge);
      } catch (MethodTooLargeException method) {
        if (!tooLarge.add(method.getMethodName() + method.getDescriptor())) return null;
      } catch (RuntimeException damagedOrTooLarge) {
        return null;
      }
  }

  private Probes(ClassReader reader, Synchronization synchronization) {
    this.synchronization = synchronization;
    reader.accept(type, 0);
    String folder = type.name.substring(0, type.name.lastIndexOf('/') + 1);
    file = type.sourceFile == null ? type.name + ".class" : folder + type.sourceFile;
    Matcher kotlin = LAST_KOTLIN_LINE.matcher(Objects.requireNonNullElse(type.sourceDebug, ""));
    lastLine = kotlin.find() ? Integer.parseInt(kotlin.group(1)) : Integer.MAX_VALUE;
  }

  private Rewritten write(ClassReader reader, Set<String> skipped) {
    ClassWriter writer = new ClassWriter(reader, 0);
    // The program must not share the constant.
    while (writer.newConst(placeholder) < reader.getItemCount()) placeholder++;
    for (MethodNode method : type.methods)
      if (!isGenerated(method) && !isEmptyFinalizer(method) && !skipped.contains(method.name + method.desc)) addTo(method);
    if (sites.isEmpty()) return null;
    type.accept(writer);
    byte[] code = writer.toByteArray();
    return new Rewritten(code, new ClassReader(code).getItem(writer.newConst(placeholder)), sites);
  }

  private boolean isGenerated(MethodNode method) {
    return (method.access & ACC_BRIDGE) != 0 || (type.access & ACC_SYNTHETIC) != 0;
  }

  /** With a probe in it, the JVM would start to finalize the objects. */
  private static boolean isEmptyFinalizer(MethodNode method) {
    return method.name.equals("finalize") && opcodeOf(instructionFrom(method.instructions.getFirst())) == RETURN;
  }

  private void addTo(MethodNode method) {
    String function = type.name.replace('/', '.') + "." + method.name;
    boolean sharesCollections = synchronization.sharesCollections(method);
    Set<AbstractInsnNode> ownHandlers = inOwnHandler(method);
    int line = 0, due = FUNCTION;
    String remark = (method.access & ACC_SYNCHRONIZED) != 0 ? "at the start of a synchronized method" : "";
    for (AbstractInsnNode it : method.instructions.toArray()) {
      if (it instanceof LineNumberNode number && number.line <= lastLine) {
        line = number.line;
        due |= LINE;
      }
      if (it.getOpcode() == MONITOREXIT) remark = "after a synchronized block";
      if (!allowsProbe(it) || ownHandlers.contains(it)) continue;
      if (it.getOpcode() == MONITORENTER) remark = "before a synchronized block";
      String operation = synchronization.operationOf(it, sharesCollections);
      if (operation != null) remark = "before " + operation;
      if (!remark.isEmpty()) due |= SYNC;
      if (due != 0) method.instructions.insertBefore(it, probe(new Site(due, line, file, function, remark)));
      if (operation != null) method.instructions.insert(it, probe(new Site(SYNC, line, file, function, "after " + operation)));
      due = 0;
      remark = "";
    }
    method.maxStack += 2;
  }

  /** HotSpot's C1 does not compile a method with a call in a handler that catches its own exceptions. */
  private static Set<AbstractInsnNode> inOwnHandler(MethodNode method) {
    Set<AbstractInsnNode> found = new HashSet<>();
    InsnList code = method.instructions;
    for (TryCatchBlockNode block : method.tryCatchBlocks)
      if (code.indexOf(block.start) <= code.indexOf(block.handler))
        for (int at = code.indexOf(block.handler); at < code.indexOf(block.end); at++) found.add(code.get(at));
    return found;
  }

  /**
   * Frames name a new object by the label before its NEW. And HotSpot does not compile a method in which a call could
   * throw past a MONITOREXIT, which Kotlin and Scala put outside the block that their handler covers.
   */
  private static boolean allowsProbe(AbstractInsnNode it) {
    if (it.getOpcode() <= NOP || it.getOpcode() == NEW) return false;
    if (it.getOpcode() == ASTORE) it = instructionFrom(it.getNext());
    if (opcodeOf(it) == ALOAD) it = instructionFrom(it.getNext());
    return opcodeOf(it) != MONITOREXIT;
  }

  private static AbstractInsnNode instructionFrom(AbstractInsnNode it) {
    while (it != null && it.getOpcode() < 0) it = it.getNext();
    return it;
  }

  private static int opcodeOf(AbstractInsnNode it) {
    return it == null ? NOP : it.getOpcode();
  }

  private InsnList probe(Site site) {
    int index = sites.size();
    sites.add(site);
    InsnList code = new InsnList();
    code.add(new LdcInsnNode(placeholder));
    code.add(index > Short.MAX_VALUE ? new LdcInsnNode(index) : new IntInsnNode(SIPUSH, index));
    code.add(new MethodInsnNode(INVOKESTATIC, "java/lang/FaultlineSites", "hit", "(II)V"));
    return code;
  }
}
