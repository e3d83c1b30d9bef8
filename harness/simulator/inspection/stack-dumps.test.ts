import { expect, test } from "vitest";
import { goroutinesIn, javaThreadsIn, nativeThreadsIn } from "./stack-dumps.ts";

const summaryOf = ({ calls, waitsForLock }) => {
  const { file, line, name } = calls.find((it) => !it.isInLibrary) ?? {};
  return [waitsForLock, calls.length, name && `${name} ${file}:${line}`];
};

test("goroutines are read without the scheduler's stack, their creators and their waiting times", () => {
  const dump = `SIGABRT: abort

goroutine 0 gp=0x6 m=0 mp=0x6 [idle]:
runtime.futex(0x6, 0x80)
\t/go/src/runtime/sys_linux_amd64.s:557 +0x21 fp=0x7 sp=0x7 pc=0x4

goroutine 7 gp=0xc0 m=nil [sync.RWMutex.RLock, 2 minutes]:
sync.(*RWMutex).RLock(...)
\t/go/src/sync/rwmutex.go:72
github.com/x/raft.(*Raft).Apply(0xc0, {0x1, 0x2})
\t/go/pkg/mod/github.com/x/raft@v1.7.0/api.go:9 +0x1
main.(*store).get(0xc0)
\t/src/store.go:42 +0x45
created by main.main in goroutine 1
\t/src/main.go:9 +0x1

goroutine 8 [IO wait]:
net/http.(*conn).serve(0xc0)
\t/go/src/net/http/server.go:2 +0x1
`;
  const threads = goroutinesIn(dump);
  expect(threads.map(({ state }) => state)).toEqual(["sync.RWMutex.RLock", "IO wait"]);
  expect(threads.map(summaryOf)).toEqual([
    [true, 3, "main.(*store).get /src/store.go:42"],
    [false, 1, undefined],
  ]);
});

test("a JVM's threads wait for a lock on a monitor or a ReentrantLock, but not on a condition", () => {
  const parked = (on) => `"pool-1" #23 prio=5 waiting on condition
   java.lang.Thread.State: WAITING (parking)
\tat jdk.internal.misc.Unsafe.park(java.base@17.0.15/Native Method)
\t- parking to wait for  <0x0c> (a java.util.concurrent.locks.${on})
\tat com.acme.Log.append(Log.java:13)
`;
  const blocked = `"worker" #9 waiting for monitor entry
   java.lang.Thread.State: BLOCKED (on object monitor)
\tat com.acme.Store.get(Store.java:7)
\t- waiting to lock <0x0d> (a java.lang.Object)
\tat java.lang.Thread.run(java.base@17.0.15/Thread.java:840)
`;
  const dump = [
    parked("ReentrantLock$NonfairSync"),
    parked("AbstractQueuedSynchronizer$ConditionObject"),
    blocked,
    '"VM Thread" os_prio=0 runnable\n',
  ].join("\n");
  expect(javaThreadsIn(dump).map(summaryOf)).toEqual([
    [true, 2, "com.acme.Log.append Log.java:13"],
    [false, 2, "com.acme.Log.append Log.java:13"],
    [true, 2, "com.acme.Store.get Store.java:7"],
  ]);
});

test("gdb's threads are read with inlined calls, generics and missing symbols", () => {
  const dump = `Thread 2 (Thread 0x7fff (LWP 3)):
#0  0x00007ffff7e in ?? () from /lib/x86_64-linux-gnu/libc.so.6
#1  std::sys::sync::mutex::futex::Mutex::lock_contended () at library/std/src/sys/sync/mutex/futex.rs:61
#2  0x0000555 in std::sync::Mutex<(u32, i8)>::lock<(u32, i8)> (...) at /rustc/59/library/std/src/sync/mutex.rs:4
#3  0x0000555 in kv::execute (...) at src/main.rs:10

Thread 1 (Thread 0x7ffe (LWP 2)):
#0  0x00007ffff7e in accept4 (...) at ../sysdeps/unix/sysv/linux/accept4.c:31
#1  0x0000555 in kv::main () at src/main.rs:30
`;
  expect(nativeThreadsIn(dump).map(summaryOf)).toEqual([
    [true, 4, "kv::execute src/main.rs:10"],
    [false, 2, "kv::main src/main.rs:30"],
  ]);
});
