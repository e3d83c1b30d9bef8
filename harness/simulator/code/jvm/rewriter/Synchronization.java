import static org.objectweb.asm.Opcodes.*;

import java.util.*;
import java.util.regex.Pattern;
import org.objectweb.asm.tree.*;

/** Finds the calls and field accesses that synchronize threads, as far as the classes of one jar or folder show. */
final class Synchronization {
  private static final Pattern THREAD_SAFE = Pattern.compile(
      "java/util/concurrent/(?!TimeUnit|ThreadLocalRandom|Executors|Callable|.*Exception).*|java/util/(Hashtable|Vector|Stack)"
          + "|java/lang/invoke/VarHandle|scala/collection/concurrent/.*|kotlinx/coroutines/(sync|channels)/.*");
  private static final Pattern COLLECTION = Pattern.compile("java/util/((Sorted|Navigable)?(Map|Set)|List|Queue|Deque|Collection)");
  private static final Set<String> MONITOR_METHODS = Set.of("wait", "notify", "notifyAll");

  private final Map<String, List<String>> parents = new HashMap<>();
  private final Map<String, Set<String>> ancestries = new HashMap<>();
  private final Map<String, Boolean> threadSafeClasses = new HashMap<>();
  /** Each of these has the owners of a member, by its name and type. */
  private final Map<String, Set<String>> volatileFields = new HashMap<>(), sharedFields = new HashMap<>(), lockedMethods = new HashMap<>();

  void add(ClassNode type) {
    parents.put(type.name, new ArrayList<>(type.interfaces));
    parents.get(type.name).add(type.superName);
    for (FieldNode field : type.fields)
      if ((field.access & ACC_VOLATILE) != 0) put(volatileFields, field.name + field.desc, type.name);
    for (MethodNode method : type.methods) {
      if ((method.access & ACC_SYNCHRONIZED) != 0) put(lockedMethods, method.name + method.desc, type.name);
      for (AbstractInsnNode it : method.instructions)
        if (it instanceof FieldInsnNode field && isWrite(field) && COLLECTION.matcher(field.desc).find() && createsShared(it.getPrevious()))
          put(sharedFields, field.name + field.desc, field.owner);
    }
  }

  /** A call through an interface can reach a synchronized method. Call this after the last `add`. */
  void addOverriddenMethods() {
    for (Set<String> owners : lockedMethods.values())
      for (String owner : List.copyOf(owners)) owners.addAll(ancestryOf(owner));
  }

  /** Whether the method uses a field such as `Map values = new ConcurrentHashMap()`, whose calls name only `Map`. */
  boolean sharesCollections(MethodNode method) {
    for (AbstractInsnNode it : method.instructions)
      if (it instanceof FieldInsnNode field && has(sharedFields, field.name + field.desc, field.owner)) return true;
    return false;
  }

  /** Such as "Lock.unlock". Null if the instruction does not synchronize. */
  String operationOf(AbstractInsnNode it, boolean sharesCollections) {
    if (it instanceof FieldInsnNode field && has(volatileFields, field.name + field.desc, field.owner))
      return (isWrite(field) ? "a write to volatile " : "a read of volatile ") + field.name;
    if (!(it instanceof MethodInsnNode call) || call.name.equals("<init>")) return null;
    boolean synchronizes = isThreadSafe(call.owner)
        || MONITOR_METHODS.contains(call.name)
        || (sharesCollections && COLLECTION.matcher(call.owner).matches())
        || has(lockedMethods, call.name + call.desc, call.owner);
    int start = Math.max(call.owner.lastIndexOf('/'), call.owner.lastIndexOf('$', call.owner.length() - 2)) + 1;
    return synchronizes ? call.owner.substring(start) + "." + call.name : null;
  }

  private boolean createsShared(AbstractInsnNode it) {
    if (it != null && it.getOpcode() == CHECKCAST) return createsShared(it.getPrevious());
    return it instanceof MethodInsnNode call
        && (isThreadSafe(call.owner) || call.name.matches("synchronized.+|newSetFromMap|newConcurrent.+"));
  }

  private boolean isThreadSafe(String type) {
    return threadSafeClasses.computeIfAbsent(type, it -> THREAD_SAFE.matcher(it).matches());
  }

  private static boolean isWrite(FieldInsnNode field) {
    return field.getOpcode() == PUTFIELD || field.getOpcode() == PUTSTATIC;
  }

  private static void put(Map<String, Set<String>> members, String member, String owner) {
    members.computeIfAbsent(member, it -> new HashSet<>()).add(owner);
  }

  private boolean has(Map<String, Set<String>> members, String member, String owner) {
    return members.containsKey(member) && !Collections.disjoint(members.get(member), ancestryOf(owner));
  }

  /** The class and its supertypes, without those of other jars. */
  private Set<String> ancestryOf(String type) {
    if (!parents.containsKey(type)) return Set.of();
    if (ancestries.putIfAbsent(type, new HashSet<>(Set.of(type))) == null)
      for (String parent : parents.get(type)) ancestries.get(type).addAll(ancestryOf(parent));
    return ancestries.get(type);
  }
}
