// A Node.js addon that redirects some calls of the users' addons: work for the thread pool, promises, randomness, files
// and sockets. simulator/nodejs/modules/addons.ts decides what happens to them.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

// Node-API is a stable binary interface, so these declarations replace headers that may not be installed.
typedef void *env_t, *value_t, *call_t;
int napi_get_cb_info(env_t, call_t, size_t *count, value_t *arguments, value_t *self, void **data);
int napi_get_buffer_info(env_t, value_t, void **bytes, size_t *size);
int napi_create_function(env_t, const char *name, size_t length, value_t (*)(env_t, call_t), void *data, value_t *);
int napi_create_string_utf8(env_t, const char *, size_t length, value_t *);
int napi_call_function(env_t, value_t self, value_t function, size_t count, value_t *arguments, value_t *result);
int napi_create_reference(env_t, value_t, uint32_t count, void **reference);
int napi_get_reference_value(env_t, void *reference, value_t *);
int napi_get_named_property(env_t, value_t object, const char *name, value_t *);
int napi_create_promise(env_t, void **deferred, value_t *promise);
int napi_create_async_work(env_t, value_t resource, value_t name, void *execute, void *complete, void *data, void **work);
int napi_queue_async_work(env_t, void *work);
int napi_create_threadsafe_function(env_t, value_t, value_t, value_t, size_t, size_t, void *, void *, void *, void *, void **);
int uv_queue_work(void *loop, void *request, void *execute, void *complete);

// Memory that addons.ts also reads and writes. Each entry of the log is "kind\tlibrary\ttarget\n".
static struct { uint32_t is_simulating, seed, is_seed_new, log_size; char log[1 << 16]; } *shared;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static env_t own_env;
static void *hooks;

#define CALLER __builtin_return_address(0)

static const char *library_at(void *address) {
  Dl_info info;
  return dladdr(address, &info) ? info.dli_fname : "";
}

static value_t call_hook(const char *name, value_t value, void *caller) {
  value_t object, function, arguments[2] = {value};
  napi_get_reference_value(own_env, hooks, &object);
  napi_get_named_property(own_env, object, name, &function);
  napi_create_string_utf8(own_env, library_at(caller), SIZE_MAX, &arguments[1]);
  napi_call_function(own_env, object, function, 2, arguments, &value);
  return value;
}

// Work for the thread pool. `env` is null for the work of libuv, whose callbacks have fewer parameters.
typedef struct work { void *handle, *env, *execute, *complete, *data; struct work *next; } work_t;
static __thread work_t *works;

// Handles are addresses, which the allocator reuses, so the list stays short.
static work_t *work_of(void *handle) {
  for (work_t *work = works; work; work = work->next)
    if (work->handle == handle) return work;
  work_t *work = malloc(sizeof *work);
  *work = (work_t){.handle = handle, .next = works};
  return works = work;
}

static void *execute_work(void *given) {
  work_t *work = given;
  if (work->env) ((void (*)(env_t, void *))work->execute)(work->env, work->data);
  else ((void (*)(void *))work->execute)(work->handle);
  return NULL;
}

// A new thread has no state from earlier runs, such as that of a random number generator.
static value_t run_work(env_t env, call_t call) {
  work_t *work;
  pthread_t thread;
  napi_get_cb_info(env, call, NULL, NULL, NULL, (void **)&work);
  if (pthread_create(&thread, NULL, execute_work, work) == 0) pthread_join(thread, NULL);
  else execute_work(work);
  if (!work->complete) return NULL;
  if (work->env) ((void (*)(env_t, int, void *))work->complete)(work->env, 0, work->data);
  else ((void (*)(void *, int))work->complete)(work->handle, 0);
  return NULL;
}

static int schedule_work(work_t *work) {
  value_t run;
  napi_create_function(work->env ? work->env : own_env, "", 0, run_work, work, &run);
  call_hook("onWork", run, work->execute);
  return 0;
}

static int on_create_work(env_t env, value_t resource, value_t name, void *execute, void *complete, void *data, void **handle) {
  int status = napi_create_async_work(env, resource, name, execute, complete, data, handle);
  if (status != 0) return status;
  work_t *work = work_of(*handle);
  *work = (work_t){*handle, env, execute, complete, data, work->next};
  return 0;
}

// Only the simulator's thread may call the hooks.
static __thread int is_own_thread;
static int is_simulated(void) { return is_own_thread && shared->is_simulating; }

static int on_queue_work(env_t env, void *handle) {
  return is_simulated() && work_of(handle)->execute ? schedule_work(work_of(handle)) : napi_queue_async_work(env, handle);
}

static int on_uv_work(void *loop, void *request, void *execute, void *complete) {
  if (!is_simulated()) return uv_queue_work(loop, request, execute, complete);
  work_t *work = work_of(request);
  *work = (work_t){request, NULL, execute, complete, NULL, work->next};
  return schedule_work(work);
}

static int on_promise(env_t env, void **deferred, value_t *promise) {
  int status = napi_create_promise(env, deferred, promise);
  if (status == 0 && is_simulated()) *promise = call_hook("onPromise", *promise, CALLER);
  return status;
}

static int on_thread_callback(env_t env, value_t function, value_t resource, value_t name, size_t queue_size, size_t threads,
                              void *data, void *finalize, void *context, void *call, void **result) {
  if (function && is_simulated()) function = call_hook("onThreadCallback", function, CALLER);
  return napi_create_threadsafe_function(env, function, resource, name, queue_size, threads, data, finalize, context, call, result);
}

// Logs an access. Harmless ones go on, and leave half of the log free for the others.
static int is_refused(const char *kind, const char *target, void *caller) {
  if (!shared->is_simulating || !target || strncmp(target, "/dev/", 5) == 0) return 0;
  int is_harmless = strcmp(kind, "read") == 0 || strcmp(kind, "seed") == 0;
  const char *library = library_at(caller);
  pthread_mutex_lock(&lock);
  int room = (int)(sizeof shared->log >> is_harmless) - (int)shared->log_size;
  int size = room > 0 ? snprintf(shared->log + shared->log_size, room, "%s\t%s\t%s\n", kind, library, target) : 0;
  if (size < room) shared->log_size += size;
  pthread_mutex_unlock(&lock);
  if (!is_harmless) errno = EPERM;
  return !is_harmless;
}

// SplitMix64. Each size has its own stream, so that a key that a library generates only once does not shift later salts.
static ssize_t on_getrandom(unsigned char *bytes, size_t size, unsigned flags) {
  static uint32_t counts[64];
  if (!shared->is_simulating) return getrandom(bytes, size, flags);
  // A key of this size probably seeds a generator that outlives the run.
  if (is_own_thread && size == 32) is_refused("seed", "", CALLER);
  if (shared->is_seed_new) memset(counts, 0, sizeof counts);
  shared->is_seed_new = 0;
  for (size_t at = 0; at < size; at++) {
    uint64_t bits = ((uint64_t)(shared->seed + size) << 32 | ++counts[size % 64]) * 0x9e3779b97f4a7c15;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    bytes[at] = (bits ^ bits >> 27) * 0x94d049bb133111eb >> 56;
  }
  return size;
}

static int on_getentropy(void *bytes, size_t size) { return on_getrandom(bytes, size, 0) < 0 ? -1 : 0; }

static long on_syscall(long number, long a, long b, long c, long d, long e, long f) {
  return number == SYS_getrandom ? on_getrandom((void *)a, b, c) : syscall(number, a, b, c, d, e, f);
}

#define OPENS(flags) ((flags) & (O_ACCMODE | O_CREAT | O_TRUNC) ? "write" : "read")
#define FOPENS(mode) (strpbrk((char *)(mode), "wa+") ? "write" : "read")
// The function, the kind of access, its target, and the result of a refused call. The arguments are `a` to `f`.
#define GUARDED(X)                                                                                              \
  X(open, OPENS(b), a, -1) X(open64, OPENS(b), a, -1) X(__open_2, OPENS(b), a, -1) X(__open64_2, OPENS(b), a, -1) \
  X(openat, OPENS(c), b, -1) X(openat64, OPENS(c), b, -1) X(uv_fs_open, OPENS(d), c, -1)                        \
  X(fopen, FOPENS(b), a, 0) X(fopen64, FOPENS(b), a, 0) X(opendir, "read", a, 0) X(access, "read", a, -1)       \
  X(stat, "read", a, -1) X(stat64, "read", a, -1) X(__xstat, "read", b, -1) X(__xstat64, "read", b, -1)         \
  X(creat, "write", a, -1) X(mkdir, "write", a, -1) X(rmdir, "write", a, -1) X(rename, "write", a, -1)          \
  X(unlink, "write", a, -1) X(unlinkat, "write", b, -1) X(remove, "write", a, -1) X(truncate, "write", a, -1)   \
  X(flock, "write", "a file lock", -1) X(connect, "network", "connect", -1) X(bind, "network", "bind", -1)      \
  X(sendto, "network", e ? "sendto" : NULL, -1) X(getaddrinfo, "network", "getaddrinfo", -1)                    \
  X(uv_tcp_connect, "network", "connect", -1) X(uv_tcp_bind, "network", "bind", -1)

#define DEFINE_GUARD(name, kind, target, failure)                                                      \
  static long on_##name(long a, long b, long c, long d, long e, long f) {                              \
    if (is_refused(kind, (const char *)(target), CALLER)) return failure;                              \
    return ((long (*)(long, ...))dlsym(RTLD_DEFAULT, #name))(a, b, c, d, e, f);                        \
  }
GUARDED(DEFINE_GUARD)

static void *on_dlsym(void *library, const char *name);

#define LIST_GUARD(name, ...) {#name, on_##name},
static struct redirect { const char *name; void *replacement, *original; } redirects[] = {
    {"napi_create_async_work", on_create_work}, {"napi_queue_async_work", on_queue_work}, {"uv_queue_work", on_uv_work},
    {"napi_create_promise", on_promise}, {"napi_create_threadsafe_function", on_thread_callback}, {"dlsym", on_dlsym},
    {"getrandom", on_getrandom}, {"getentropy", on_getentropy}, {"syscall", on_syscall}, GUARDED(LIST_GUARD){NULL}};

static void *replacement_of(const char *name) {
  struct redirect *it = redirects;
  while (it->name && strcmp(it->name, name) != 0) it++;
  return it->original ? it->replacement : NULL;
}

static void *on_dlsym(void *library, const char *name) { return replacement_of(name) ?: dlsym(library, name); }

static void overwrite(void **slot, void *replacement) {
  void *page = (void *)((uintptr_t)slot & -(uintptr_t)getpagesize());
  if (replacement && mprotect(page, 1, PROT_READ | PROT_WRITE) == 0) *slot = replacement;
}

// Replaces the addresses that a library has resolved. Addons in Rust keep them in ordinary variables.
static int redirect_resolved(struct dl_phdr_info *info, size_t size, void *library) {
  if (info->dlpi_addr != ((struct link_map *)library)->l_addr) return 0;
  for (const ElfW(Phdr) *part = info->dlpi_phdr; part < info->dlpi_phdr + info->dlpi_phnum; part++) {
    if (part->p_type != PT_LOAD || !(part->p_flags & PF_W)) continue;
    void **slots = (void **)((info->dlpi_addr + part->p_vaddr) & -sizeof(void *));
    for (size_t at = 0; at < part->p_memsz / sizeof(void *); at++)
      for (struct redirect *it = redirects; slots[at] && it->name; it++)
        if (slots[at] == it->original) overwrite(&slots[at], it->replacement);
  }
  return 1;
}

// Redirects the calls of a library, and of the libraries that were loaded for it. Those of Node.js come earlier in the list.
static void redirect_library(const char *file, struct link_map *addon) {
  struct link_map *library, *later = addon;
  void *handle = dlopen(file, RTLD_LAZY | RTLD_NOLOAD);
  if (!handle || dlinfo(handle, RTLD_DI_LINKMAP, &library) != 0) return;
  while (later && later != library) later = later->l_next;
  if (addon && !later) return;
  uintptr_t base = library->l_addr, tags[DT_NUM] = {0};
  for (ElfW(Dyn) *it = library->l_ld; it->d_tag != DT_NULL; it++)
    if (it->d_tag < DT_NUM) tags[it->d_tag] = it->d_un.d_val;
  // glibc has already added the base address, and musl has not.
  uintptr_t offset = tags[DT_STRTAB] < base ? base : 0;
  const char *names = (void *)(offset + tags[DT_STRTAB]);
  Elf64_Sym *symbols = (void *)(offset + tags[DT_SYMTAB]);
  Elf64_Rela *imports = (void *)(offset + tags[DT_JMPREL]);
  for (size_t at = 0; at < tags[DT_PLTRELSZ] / sizeof *imports; at++)
    overwrite((void **)(base + imports[at].r_offset), replacement_of(names + symbols[ELF64_R_SYM(imports[at].r_info)].st_name));
  dl_iterate_phdr(redirect_resolved, library);
  for (ElfW(Dyn) *it = library->l_ld; it->d_tag != DT_NULL; it++)
    if (it->d_tag == DT_NEEDED) redirect_library(names + it->d_un.d_val, library);
}

// Takes the path of a loaded addon, the shared memory and the hooks.
static value_t redirect_addon(env_t env, call_t call) {
  size_t count = 3;
  value_t arguments[3];
  void *file;
  napi_get_cb_info(env, call, &count, arguments, NULL, NULL);
  napi_get_buffer_info(env, arguments[0], &file, NULL);
  napi_get_buffer_info(env, arguments[1], (void **)&shared, NULL);
  napi_create_reference(own_env = env, arguments[2], 1, &hooks);
  is_own_thread = 1;
  for (struct redirect *it = redirects; it->name; it++) it->original = dlsym(RTLD_DEFAULT, it->name);
  redirect_library(file, NULL);
  return NULL;
}

value_t napi_register_module_v1(env_t env, value_t exports) {
  napi_create_function(env, "", 0, redirect_addon, NULL, &exports);
  return exports;
}
