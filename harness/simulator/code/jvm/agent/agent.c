// A JVMTI agent that swaps each class for its rewritten copy, and stalls threads. ../jvm-agent.ts handles its requests.
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <jvmti.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define CHANNEL "/run/faultline/agent"
#define STATES "/run/faultline/jvm-sites"

static jvmtiEnv *tools;
static int channel = -1;
static void *states;
static jmethodID get_code_source, get_location, get_protocol, get_path;

static bool receive(void *buffer, size_t size) {
  for (size_t done = 0; done < size;) {
    ssize_t count = read(channel, (char *)buffer + done, size - done);
    if (count <= 0) return false;
    done += count;
  }
  return true;
}

// Returns the number with which each response starts, or 0 after an error.
__attribute__((format(printf, 1, 2))) static uint32_t request(const char *format, ...) {
  char text[PATH_MAX];
  va_list values;
  va_start(values, format);
  vsnprintf(text, sizeof text, format, values);
  va_end(values);
  uint32_t number;
  return write(channel, text, strlen(text)) > 0 && receive(&number, sizeof number) ? number : 0;
}

static unsigned char *receive_class(uint32_t size) {
  unsigned char *code;
  if (size == 0 || (*tools)->Allocate(tools, size, &code) != JVMTI_ERROR_NONE) return NULL;
  if (receive(code, size)) return code;
  (*tools)->Deallocate(tools, code);
  return NULL;
}

JNIEXPORT jlong Java_java_lang_FaultlineSites_states(JNIEnv *java, jclass sites) { return (jlong)states; }

// A sleep in native code leaves interrupts and park permits alone, and does not delay a garbage collection.
JNIEXPORT void Java_java_lang_FaultlineSites_arrive(JNIEnv *java, jclass sites, jint slot) {
  int error = errno;
  long stall_us = slot < 0 ? 0 : request("site\n%d", slot);
  struct timespec left = {stall_us / 1000000, stall_us % 1000000 * 1000};
  while (stall_us > 0 && nanosleep(&left, &left) < 0 && errno == EINTR) continue;
  errno = error;
}

// FNV-1a, as in Rewriter.java.
static uint64_t hash_of(const unsigned char *code, jint size) {
  uint64_t hash = 0xcbf29ce484222325;
  for (jint at = 0; at < size; at++) hash = (hash ^ code[at]) * 0x100000001b3;
  return hash;
}

static jobject get(JNIEnv *java, jobject object, jmethodID getter) {
  jobject result = object ? (*java)->CallObjectMethod(java, object, getter) : NULL;
  if (!(*java)->ExceptionCheck(java)) return result;
  (*java)->ExceptionClear(java);
  return NULL;
}

static void on_class(jvmtiEnv *unused, JNIEnv *java, jclass redefined, jobject loader, const char *name, jobject domain,
                     jint size, const unsigned char *code, jint *new_size, unsigned char **new_code) {
  if (!loader) return;
  jobject url = get(java, get(java, domain, get_code_source), get_location);
  jstring protocol = get(java, url, get_protocol), path = get(java, url, get_path);
  if (!protocol || !path) return;
  const char *protocol_text = (*java)->GetStringUTFChars(java, protocol, NULL);
  const char *path_text = (*java)->GetStringUTFChars(java, path, NULL);
  *new_size = (jint)request("class\n%" PRIx64 "\n%s:%s", hash_of(code, size), protocol_text, path_text);
  *new_code = receive_class(*new_size);
  (*java)->ReleaseStringUTFChars(java, protocol, protocol_text);
  (*java)->ReleaseStringUTFChars(java, path, path_text);
}

static bool map_states(void) {
  int file = open(STATES, O_RDWR | O_CLOEXEC);
  if (file < 0) return false;
  states = mmap(NULL, lseek(file, 0, SEEK_END), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  close(file);
  return states != MAP_FAILED;
}

static jmethodID method(JNIEnv *java, const char *owner, const char *name, const char *type) {
  jclass found = (*java)->ExceptionCheck(java) ? NULL : (*java)->FindClass(java, owner);
  return found ? (*java)->GetMethodID(java, found, name, type) : NULL;
}

static bool link_sites(JNIEnv *java, const unsigned char *code, jsize size) {
  jclass sites = (*java)->DefineClass(java, "java/lang/FaultlineSites", NULL, (const jbyte *)code, size);
  // The lookup also initializes the class.
  if (!sites || !(*java)->GetStaticMethodID(java, sites, "hit", "(II)V")) return false;
  get_code_source = method(java, "java/security/ProtectionDomain", "getCodeSource", "()Ljava/security/CodeSource;");
  get_location = method(java, "java/security/CodeSource", "getLocation", "()Ljava/net/URL;");
  get_protocol = method(java, "java/net/URL", "getProtocol", "()Ljava/lang/String;");
  get_path = method(java, "java/net/URL", "getPath", "()Ljava/lang/String;");
  return get_path != NULL;
}

static void on_start(jvmtiEnv *unused, JNIEnv *java, jthread thread) {
  char *command, *class_path, *version, folder[PATH_MAX];
  // `java -version` has no command.
  if ((*tools)->GetSystemProperty(tools, "sun.java.command", &command) != JVMTI_ERROR_NONE ||
      (*tools)->GetSystemProperty(tools, "java.class.path", &class_path) != JVMTI_ERROR_NONE ||
      (*tools)->GetSystemProperty(tools, "java.vm.specification.version", &version) != JVMTI_ERROR_NONE ||
      !getcwd(folder, sizeof folder))
    return;
  // With -jar, the command starts with the class path, which can have spaces.
  size_t length = strlen(class_path);
  bool is_jar = length > 0 && strncmp(command, class_path, length) == 0 && strchr(" ", command[length]);
  command[is_jar ? length : strcspn(command, " ")] = 0;
  channel = open(CHANNEL, O_RDWR | O_CLOEXEC);
  uint32_t size = request("start\n%s\n%s\n%s", version, command, is_jar ? folder : "");
  unsigned char *code = receive_class(size);
  if (!code) return;
  if (map_states() && link_sites(java, code, (jsize)size))
    (*tools)->SetEventNotificationMode(tools, JVMTI_ENABLE, JVMTI_EVENT_CLASS_FILE_LOAD_HOOK, NULL);
  else request("unsupported\n%s", version);
  (*java)->ExceptionClear(java);
}

// A program that passes its own options on to another JVM names the agent twice.
JNIEXPORT jint Agent_OnLoad(JavaVM *machine, char *options, void *reserved) {
  if (tools || (*machine)->GetEnv(machine, (void **)&tools, JVMTI_VERSION_1_0) != JNI_OK) return JNI_OK;
  jvmtiEventCallbacks callbacks = {.VMInit = on_start, .ClassFileLoadHook = on_class};
  (*tools)->SetEventCallbacks(tools, &callbacks, sizeof callbacks);
  (*tools)->SetEventNotificationMode(tools, JVMTI_ENABLE, JVMTI_EVENT_VM_INIT, NULL);
  return JNI_OK;
}
