// A memory file system allocates a page when a program reads a hole through a mapping, and a disk does not. The data
// folder therefore grows by the pages of mapped files that have only zeros.
#include <ftw.h>
#include <sys/vfs.h>

#include "disk.h"

static long empty_pages;

static bool is_empty(const char page[PAGE_BYTES]) {
  return page[0] == 0 && memcmp(page, page + 1, PAGE_BYTES - 1) == 0;
}

static int count_in_file(const char *path, const struct stat *status, int type, struct FTW *place) {
  (void)place;
  char page[PAGE_BYTES];
  const struct inode *inode = find_inode(status->st_dev, status->st_ino);
  int file = type == FTW_F && inode && inode->was_mapped ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return 0;
  for (off_t at = 0; (at = lseek(file, at, SEEK_DATA)) >= 0; at += PAGE_BYTES)
    empty_pages += pread(file, page, sizeof page, at) == sizeof page && is_empty(page);
  close(file);
  return 0;
}

long count_empty_pages(const char *folder) {
  empty_pages = 0;
  nftw(folder, count_in_file, 16, FTW_PHYS | FTW_MOUNT);
  return MIN(empty_pages, ((long)configuration.memory_megabytes << 20) / PAGE_BYTES);
}

// The signal does not say whether the instruction reads or writes, so the thread tries it with one more page.
static bool try_with_page(struct thread *thread, int file, off_t offset) {
  char page[PAGE_BYTES] = {0};
  uint64_t mask = signal_mask(thread);
  load_registers(thread);
  lend_page();
  set_signal_mask(thread, ~(SIGNAL_BIT(SIGTRAP) | SIGNAL_BIT(SIGBUS) | SIGNAL_BIT(SIGSEGV)));
  let_run(thread, PTRACE_SINGLESTEP, 0);
  if (is_signal_stop(await_stop(thread, false), SIGSTOP)) set_stopped(thread->process, true);
  set_signal_mask(thread, mask);
  if (pread(file, page, sizeof page, offset) > 0 && is_empty(page)) return true;
  fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, PAGE_BYTES);
  restore_registers(thread);
  fit_disk(true);
  return false;
}

bool excuse_bus_error(struct thread *thread) {
  static struct mapping it;
  siginfo_t info = {0};
  TRACE(PTRACE_GETSIGINFO, thread, 0, &info);
  unsigned long page = (unsigned long)info.si_addr / PAGE_BYTES * PAGE_BYTES;
  if (info.si_code != BUS_ADRERR || !find_mapping(thread->id, page, &it) || !is_on_disk(it.device)) return false;
  int file = open(it.path, O_RDWR | O_CLOEXEC);
  if (file < 0) return false;
  inode_of(it.device, it.inode)->was_mapped = true;
  off_t offset = (off_t)(it.offset + page - it.start);
  struct statfs disk;
  bool lacks_page = offset < lseek(file, 0, SEEK_END) && fstatfs(file, &disk) == 0 && disk.f_bfree == 0;
  bool is_excused = lacks_page && (fit_disk(true) || try_with_page(thread, file, offset));
  close(file);
  TRACE(PTRACE_SETSIGINFO, thread, 0, &info);
  return is_excused;
}
