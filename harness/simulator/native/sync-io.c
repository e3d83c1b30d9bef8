// A Node.js addon with the system calls that the simulator needs to wait for a server without a turn of the real event
// loop. Node.js has no synchronous connect or poll. Every function returns a negative errno on failure.
#define _GNU_SOURCE
#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

// Node-API is a stable binary interface, so these declarations replace headers that may not be installed.
typedef void *env_t, *value_t, *call_t;
int napi_get_cb_info(env_t, call_t, size_t *count, value_t *arguments, value_t *self, void **data);
int napi_get_buffer_info(env_t, value_t, void **bytes, size_t *size);
int napi_get_value_double(env_t, value_t, double *);
int napi_create_int32(env_t, int32_t, value_t *);
int napi_create_function(env_t, const char *name, size_t length, value_t (*)(env_t, call_t), void *data, value_t *);
int napi_set_named_property(env_t, value_t object, const char *name, value_t);

// All functions take a buffer and a number.
typedef int (*function_t)(void *bytes, size_t size, double number);

static int connect_to(void *path, size_t size, double unused) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  if (size >= sizeof address.sun_path) return errno = ENAMETOOLONG, -1;
  memcpy(address.sun_path, path, size);
  int file = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (file < 0 || connect(file, (struct sockaddr *)&address, sizeof address) == 0) return file;
  int reason = errno;
  close(file);
  return errno = reason, -1;
}

static int create_pair(void *files, size_t size, double unused) {
  return socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, files);
}

static int poll_all(void *entries, size_t size, double timeout_ms) {
  int64_t ns = timeout_ms * 1e6;
  struct timespec timeout = {ns / 1000000000, ns % 1000000000};
  return ppoll(entries, size / sizeof(struct pollfd), &timeout, NULL);
}

static int receive_some(void *bytes, size_t size, double file) { return recv(file, bytes, size, MSG_DONTWAIT); }

static int send_some(void *bytes, size_t size, double file) {
  return send(file, bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL);
}

// The buffer has the size of the request and the timeout, and then the request, which the response replaces.
// The size becomes the number of bytes that could not be sent. In that case nothing is received.
static int exchange(void *bytes, size_t size, double file) {
  int32_t *unsent = bytes, *timeout_ms = unsent + 1, *data = unsent + 2;
  int sent = *unsent > 0 ? send_some(data, *unsent, file) : 0;
  if (sent > 0) *unsent -= sent;
  if (*unsent > 0) return errno = EAGAIN, -1;
  if (poll(&(struct pollfd){file, POLLIN, 0}, 1, *timeout_ms) < 0) return -1;
  return receive_some(data, size - 2 * sizeof *data, file);
}

static int close_file(void *unused, size_t size, double file) { return close(file); }

// Takes the core that the fewest other simulations have. A claim is an abstract socket, which ends with its process.
static int pin_to_core(void *unused, size_t size, double is_on) {
  static __thread cpu_set_t allowed;
  static __thread int claim = -1;
  if (!is_on) {
    close(claim);
    return sched_setaffinity(0, sizeof allowed, &allowed);
  }
  claim = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (sched_getaffinity(0, sizeof allowed, &allowed) < 0) return -1;
  for (int attempt = 0, first = sched_getcpu(); attempt < 64 * CPU_SETSIZE; attempt++) {
    int core = (first + attempt) % CPU_SETSIZE;
    if (!CPU_ISSET(core, &allowed)) continue;
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    snprintf(name.sun_path + 1, sizeof name.sun_path - 1, "faultline-core-%d-%d", core, attempt / CPU_SETSIZE);
    if (bind(claim, (struct sockaddr *)&name, sizeof name) < 0) continue;
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(core, &one);
    return sched_setaffinity(0, sizeof one, &one);
  }
  return -1;
}

static value_t call_function(env_t env, call_t call) {
  size_t count = 2, size = 0;
  value_t arguments[2], returned;
  void *function, *bytes = NULL;
  double number = 0;
  napi_get_cb_info(env, call, &count, arguments, NULL, &function);
  napi_get_buffer_info(env, arguments[0], &bytes, &size);
  napi_get_value_double(env, arguments[1], &number);
  int result;
  do result = ((function_t)function)(bytes, size, number);
  while (result < 0 && errno == EINTR);
  napi_create_int32(env, result < 0 ? -errno : result, &returned);
  return returned;
}

value_t napi_register_module_v1(env_t env, value_t exports) {
  const struct {
    const char *name;
    function_t function;
  } all[] = {{"connect", connect_to},   {"pair", create_pair}, {"poll", poll_all},
             {"receive", receive_some}, {"send", send_some},   {"close", close_file}, {"pin", pin_to_core},
             {"exchange", exchange}};
  for (size_t index = 0; index < sizeof all / sizeof *all; index++) {
    value_t function;
    napi_create_function(env, all[index].name, strlen(all[index].name), call_function, all[index].function, &function);
    napi_set_named_property(env, exports, all[index].name, function);
  }
  return exports;
}
