// Adds the agent to the arguments of each `java` on a node, whose /etc/ld.so.preload names this library.
// JAVA_TOOL_OPTIONS would not do: start scripts overwrite it, and it adds a line to the `java -version` that they
// parse.
#include <dlfcn.h>
#include <string.h>

typedef int main_function(int count, char **arguments, char **variables);

static main_function *main_of_java;

static int main_with_agent(int count, char **arguments, char **variables) {
  char *extended[count + 2];
  extended[0] = arguments[0];
  extended[1] = "-agentpath:" AGENT_PATH;
  memcpy(extended + 2, arguments + 1, count * sizeof *arguments);
  return main_of_java(count + 1, extended, variables);
}

int __libc_start_main(main_function *entry, int count, char **arguments, void *init, void *fini, void *loader_fini,
                      void *stack_end) {
  if (count > 1 && strcmp(basename(arguments[0]), "java") == 0 && dlsym(RTLD_DEFAULT, "JLI_Launch")) {
    main_of_java = entry;
    entry = main_with_agent;
  }
  __typeof__(__libc_start_main) *start = dlsym(RTLD_NEXT, "__libc_start_main");
  return start(entry, count, arguments, init, fini, loader_fini, stack_end);
}
