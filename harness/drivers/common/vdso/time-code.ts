/**
 * x86-64 machine code, assembled with GNU `as`, that replaces the vDSO's `clock_gettime`, `gettimeofday` and `time`. It
 * gets the real time with a system call, then adds `jump` and the `drift` accumulated since `anchor`.
 */
export const TIME_CODE = Buffer.from(
  [
    "0000000000000000", //     anchor: .quad 0            nanoseconds since 1970
    "0000000000000000", //     drift:  .quad 0            parts per million
    "0000000000000000", //     jump:   .quad 0            nanoseconds
    // clock_gettime(clock, time):
    "b8e4000000", //           mov eax, 228               the system call
    "0f05", //                 syscall
    "85ff", //                 test edi, edi              CLOCK_REALTIME
    "7405", //                 je wrong
    "83ff05", //               cmp edi, 5                 CLOCK_REALTIME_COARSE
    "7544", //                 jne end                    other clocks are unchanged
    "4c690600ca9a3b", // wrong: imul r8, [rsi], 1000000000
    "4c034608", //             add r8, [rsi+8]
    "4c89c0", //               mov rax, r8
    "482b05c3ffffff", //       sub rax, [anchor]
    "480faf05c3ffffff", //     imul rax, [drift]
    "b940420f00", //           mov ecx, 1000000
    "4899", //                 cqo
    "48f7f9", //               idiv rcx
    "4c01c0", //               add rax, r8
    "480305b7ffffff", //       add rax, [jump]
    "b900ca9a3b", //           mov ecx, 1000000000
    "4899", //                 cqo
    "48f7f9", //               idiv rcx
    "488906", //               mov [rsi], rax
    "48895608", //             mov [rsi+8], rdx
    "31c0", //                 xor eax, eax
    "c3", //             end:  ret
    // gettimeofday(time, zone):
    "4885ff", //               test rdi, rdi
    "741c", //                 je done
    "4889fe", //               mov rsi, rdi
    "31ff", //                 xor edi, edi
    "e89cffffff", //           call clock_gettime
    "488b4608", //             mov rax, [rsi+8]
    "31d2", //                 xor edx, edx
    "b9e8030000", //           mov ecx, 1000
    "48f7f1", //               div rcx
    "48894608", //             mov [rsi+8], rax
    "31c0", //           done: xor eax, eax
    "c3", //                   ret
    // time(seconds):
    "57", //                   push rdi
    "4883ec10", //             sub rsp, 16
    "4889e6", //               mov rsi, rsp
    "31ff", //                 xor edi, edi
    "e878ffffff", //           call clock_gettime
    "488b0424", //             mov rax, [rsp]
    "4883c410", //             add rsp, 16
    "5f", //                   pop rdi
    "4885ff", //               test rdi, rdi
    "7403", //                 je exit
    "488907", //               mov [rdi], rax
    "c3", //             exit: ret
  ].join(""),
  "hex",
);

/** The offset of each function in the code. */
export const ENTRIES = { clock_gettime: 24, gettimeofday: 109, time: 145 } as const;
