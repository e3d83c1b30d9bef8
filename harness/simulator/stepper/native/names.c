// Decides the calls that create, move or remove a name. The kernel makes the changes.
#include <fcntl.h>
#include <libgen.h>

#include "disk.h"

struct name {
  // As the stepper finds it, and without links.
  char path[PATH_MAX], real[PATH_MAX];
  bool is_on_disk, exists;
  struct stat status;
  // Of a symbolic link.
  char target[PATH_MAX];
};

bool find_name_on_disk(const char *path, char real_path[PATH_MAX]) {
  char folder[PATH_MAX], last[PATH_MAX];
  struct stat status;
  strcpy(folder, path);
  strcpy(last, path);
  const char *name = basename(last);
  if (!realpath(dirname(folder), real_path) || stat(real_path, &status) < 0 || !is_on_disk(status.st_dev)) return false;
  size_t size = strlen(real_path);
  return snprintf(real_path + size, PATH_MAX - size, "/%s", name) < (int)(PATH_MAX - size);
}

static void look_up(const struct thread *thread, struct path_at file, struct name *name) {
  forget_paths();
  if (!resolve_path(thread, file, name->path)) name->path[0] = 0;
  name->is_on_disk = name->path[0] && find_name_on_disk(name->path, name->real);
  name->exists = name->is_on_disk && lstat(name->real, &name->status) == 0;
  bool is_link = name->exists && S_ISLNK(name->status.st_mode);
  ssize_t size = is_link ? readlink(name->real, name->target, sizeof name->target - 1) : 0;
  name->target[MAX(size, 0)] = 0;
}

// Sockets and named pipes have no data, so a power loss leaves them as they are.
static bool is_followed(const struct name *name) {
  mode_t mode = name->exists ? name->status.st_mode : 0;
  return S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode);
}

static void report_removed(struct thread *thread, enum disk_event_kind kind, const struct name *name) {
  const struct stat *status = &name->status;
  if (!is_followed(name)) return;
  compare_mapped(status->st_ino, 0, WHOLE_FILE);
  if (status->st_nlink == 1) forget_mapped(status->st_ino);
  struct disk_event event = {kind, status->st_mode, status->st_ino, .size = (off_t)status->st_nlink - 1};
  report_event(thread, event, on_disk(name->real), name->target);
}

// linkat, mkdirat, mknodat and symlinkat
long on_add_name(struct thread *thread) {
  static struct name name;
  struct path_at file = thread->args.file;
  if (thread->call == SYS_linkat) file = thread->args.rename.to;
  if (thread->call == SYS_symlinkat) file = thread->args.symlink.link;
  look_up(thread, file, &name);
  long result = name.is_on_disk && !name.exists ? announce(thread, CREATES, name.real, NULL) : 0;
  if (result == 0) result = perform(thread);
  if (result < 0) return result;
  note_folder_modified(name.path);
  if (thread->call != SYS_linkat) note_path_modified(name.path);
  look_up(thread, file, &name);
  struct disk_event event = {CREATED, name.status.st_mode, .inode = name.status.st_ino};
  if (is_followed(&name)) report_event(thread, event, on_disk(name.real), NULL);
  return conclude(thread, result, NULL);
}

long on_unlink(struct thread *thread) {
  static struct name name;
  look_up(thread, thread->args.file, &name);
  long result = is_followed(&name) ? announce(thread, UNLINKS, name.real, NULL) : 0;
  if (result == 0) result = perform(thread);
  if (result < 0) return result;
  note_folder_modified(name.path);
  report_removed(thread, REMOVED, &name);
  return conclude(thread, result, NULL);
}

long on_rename(struct thread *thread) {
  static struct name from, to;
  look_up(thread, thread->args.rename.from, &from);
  look_up(thread, thread->args.rename.to, &to);
  bool is_change = from.exists && to.is_on_disk && !(to.exists && to.status.st_ino == from.status.st_ino);
  long result = is_change ? announce(thread, RENAMES, to.real, from.real) : 0;
  if (result == 0) result = perform(thread);
  if (result < 0) return result;
  note_folder_modified(from.path);
  note_folder_modified(to.path);
  if (!is_change) return result;
  bool is_exchange = thread->args.rename.flags & RENAME_EXCHANGE;
  struct disk_event event = {is_exchange ? EXCHANGED : RENAMED, .inode = from.status.st_ino};
  if (is_exchange) event.offset = (off_t)to.status.st_ino;
  else report_removed(thread, is_followed(&from) ? REPLACED : REMOVED, &to);
  if (is_exchange || is_followed(&from)) report_event(thread, event, on_disk(to.real), on_disk(from.real));
  return conclude(thread, result, NULL);
}
