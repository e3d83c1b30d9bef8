import type { Elf } from "./elf.ts";

const LIBRARIES = anyOf(`
  c m dl rt pthread util resolv anl nsl crypt mvec nss_\\w+ c\\.musl gcc_s atomic gomp omp unwind
  stdc\\+\\+ c\\+\\+ c\\+\\+abi std (a|hwa|l|m|t|ub)san clang_rt\\.\\w+ jemalloc tcmalloc\\w* mimalloc
  jvm jli python[\\d.]*[dmt]? ruby perl php\\d* lua[\\d.]* luajit coreclr clrjit hostfxr hostpolicy System\\.[\\w.]+`);
const PROGRAMS = anyOf(`
  sh ash bash dash ksh zsh fish busybox coreutils env sleep cat cp mv rm ln ls mkdir mktemp chmod chown touch
  dirname basename readlink realpath uname hostname id date expr seq true false echo printf head tail cut tr
  sort uniq wc tee grep sed [gm]?awk find xargs which nice nohup timeout setsid setpriv flock getconf nproc tini
  java jspawnhelper python pypy ruby perl php php-fpm lua luajit deno bun dotnet beam\\.smp erlexec erl_child_setup epmd`);
const RUNTIME = new RegExp(
  `^((lib${LIBRARIES}|ld)(-(\\d|linux|musl|x86_64|aarch64|[\\da-f]{8})[\\w.-]*)?\\.so|${PROGRAMS})[\\d.]*$`,
);

/** Whether a file is a standard library, a shell or its tool, an interpreter, or a sanitizer's runtime. */
export function isForeign(name: string, elf: Elf): boolean {
  if (RUNTIME.test(name)) return true;
  // A user's program can have these names too.
  if (/^(lib)?node(js)?\b/.test(name))
    return /napi_create_|libnode\.so/.test(elf.section(".dynstr").toString("latin1"));
  if (
    /^lib(java|jimage|jsvml|net|extnet|nio|zip|verify|instrument|management\w*|syslookup)\.so$/.test(
      name,
    )
  )
    return /libjvm\.so|libjava\.so|Java_|__jsvml|JIMAGE_/.test(
      elf.section(".dynstr").toString("latin1"),
    );
  return /^_?[a-z\d_]+\.cpython-/.test(name);
}

/** Whether a package manager has installed this library, so that advice on how to build it is useless. */
export function isSystemLibrary(path: string): boolean {
  return /^(\/proc\/\d+\/root)?(\/usr)?\/lib(64)?\/.*\.so[\d.]*$/.test(path);
}

function anyOf(patterns: string): string {
  return `(${patterns.trim().split(/\s+/).join("|")})`;
}
