// What Faultline knows about the libraries of C, C++ and Rust.
import type { Origin } from "../function-sites.ts";
import { demangle, shortNameOf } from "./demangle.ts";

const LIBRARY_FILES = [
  /^\/rustc\/|^\/rust\/deps\/|\/rustlib\/|^\/usr\/src\/rustc-|(^|\/)library\/(std|core|alloc)\/src\//,
  /\/include\/(.*\/)?(c\+\+|bits)\/|\/lib(64)?\/(gcc|gcc-cross|clang)\/|\/usr\/([\w-]+-linux-\w+\/)?include\/([\w-]+-linux-\w+\/)?(sys\/)?\w+\.h$/,
  /(^|\/)(libgcc|libstdc\+\+-v3|libsanitizer|compiler-rt|libcxx(abi)?|libunwind|sysdeps|(glibc|musl)-[\d.]+)\//,
  // Assembly can have data between its instructions.
  /^$|<[\w -]+>$|\.(s|S|asm)$|\.pb(-c)?\.(cc|c|h)$/,
];
const DEPENDENCY_FILES = [
  /\/\.cargo\/|\/registry\/src\/|\/git\/checkouts\/|\/cargo\/registry\/|\/build\/[\w-]+-[\da-f]{16}\/out\//,
  /(^|\/)(vendor(ed)?|third[-_]?party|3rd[-_]?party|_?deps|extern(al)?|contrib|subprojects|vcpkg\w*|\.conan2?|node_modules)\//i,
  /^\/usr\/(local\/)?(include|lib|share)\/|^\/nix\/store\//,
];
const SYNC_FILE =
  /\/(sync|locks|parking_lot|lock_api|crossbeam|flume|dashmap|arc-swap|async-(lock|channel)|futures-channel)\b|(mutex|atomic|_lock|condition_variable|semaphore)[\w.]*$/;
const SYNC_TYPE =
  /mutex|rw_?lock|spin_?lock|_lock::|lock_api|cond_?var|condition_variable|semaphore|barrier|latch|notify|channel|mpsc|mpmc|sync::|flume::|Sender|Receiver|future::|promise::/i;
const SYNC_METHOD =
  /^((try|blocking|raw|read|write|reader|writer)_?)?(lock|unlock|read|write|wait|wake|notify|notified|signal|acquire|release|send|recv|set_value|add_permits|count_down)(_\w+|All)?$/i;
const ATOMIC_METHOD = /^(load|store|swap|exchange|compare_exchange|fetch_[a-z]+|test_and_set)/;
const C_FUNCTION =
  /^(?:_+|__interceptor_)?((pthread|gthread|uv)_(mutex|rwlock|spin|cond|barrier|sem)_\w*(lock|wait|signal|broadcast|post)|(mtx|cnd|sem)_\w*(lock|wait|signal|broadcast|post))$/;
const C_ATOMIC = /^__(atomic_|sync_|tsan_atomic|aarch64_(cas|swp|ld))/;
const CPP_GUARD = /(?:^|::)(~?)(lock_guard|unique_lock|scoped_lock|shared_lock|\w*MutexLock)$/;
const RUST_GUARD =
  /drop_(in_place|glue)(::)?<[\w:]*(Mutex|RwLock\w+)Guard\b|(Mutex|RwLock\w+)Guard\b.*Drop>::drop$/;
const REFERENCE_COUNT =
  /alloc\/src\/sync\.rs$|\/(shared_ptr\w*|shared_count|atomicity)\.h$|\/panicking\.rs$/;

export interface SourceFile {
  readonly path: string;
  readonly origin: Origin;
  /** Whether it implements locks, atomics or channels. */
  readonly isSync: boolean;
  /** Its atomics are so common that they would take most stalls. */
  readonly countsReferences: boolean;
}

export interface FunctionName {
  readonly name: string;
  readonly isStandard: boolean;
  /** Rust's `drop`, or a destructor that the compiler has generated. */
  readonly isDrop: boolean;
  /** The lock, atomic or channel operation that the function performs, or "". */
  readonly operation: string;
  /** The same, if it is in a sync file. Line tables alone name an inlined method without its type. */
  readonly operationIfSync: string;
}

export function describeFile(path: string): SourceFile {
  let origin: Origin = DEPENDENCY_FILES.some((it) => it.test(path)) ? "dependency" : "own";
  if (LIBRARY_FILES.some((it) => it.test(path))) origin = "library";
  return {
    path,
    origin,
    isSync: origin !== "own" && SYNC_FILE.test(path),
    countsReferences: REFERENCE_COUNT.test(path),
  };
}

export function describeFunction(symbol: string): FunctionName {
  const demangled = demangle(symbol);
  const name = shortNameOf(demangled);
  // The body of an async function is a closure.
  const path = name.replace(/(::\{.*\})+$/, "");
  const method = path.slice(path.lastIndexOf(":") + 1);
  const operation = RUST_GUARD.test(demangled)
    ? "unlock"
    : operationOf(path.slice(0, -method.length), method);
  return {
    name,
    isStandard: /^(std|core|alloc|__gnu_cxx)::|^__gthread_/.test(name),
    isDrop: /^(core::mem::drop|(core::ptr::)?drop_(in_place|glue))$/.test(name),
    operation,
    operationIfSync: operation || syncMethod(method) || atomicMethod(method),
  };
}

function operationOf(type: string, method: string): string {
  const guard = CPP_GUARD.exec(method);
  if (guard) return guard[1] ? "unlock" : "lock";
  if (C_ATOMIC.test(method)) return "an atomic operation";
  if (type === "") return C_FUNCTION.exec(method)?.[1] ?? "";
  if (/atomic|arc_swap/i.test(type)) return atomicMethod(method) || atomicOperator(method);
  if (/^dashmap::DashMap::$/.test(type)) return `DashMap::${method.replace(/^_/, "")}`;
  if (!SYNC_TYPE.test(type)) return "";
  if (method === "push" && type.includes("mpsc::")) return "a channel send";
  if (method !== "poll") return syncMethod(method);
  if (type.endsWith("Receiver::")) return "a channel receive";
  return type.endsWith("Acquire::") ? "lock" : "";
}

function syncMethod(method: string): string {
  if (!SYNC_METHOD.test(method)) return "";
  if (method.includes("send")) return "a channel send";
  if (method.includes("recv")) return "a channel receive";
  if (method.startsWith("add_permits")) return "release";
  return method.replace(/_(slow|contended)$/, "").replace(/^(read|write)$/, "a $1 lock");
}

function atomicMethod(method: string): string {
  const verb = ATOMIC_METHOD.exec(method)?.[0];
  return verb ? `an atomic ${verb}` : "";
}

function atomicOperator(method: string): string {
  if (method === "operator=") return "an atomic store";
  if (method.startsWith("operator ")) return "an atomic load";
  return method.startsWith("operator") ? "an atomic operation" : "";
}
