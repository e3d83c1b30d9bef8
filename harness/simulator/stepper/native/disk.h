// What the files that follow the data folder share. ../disk/ keeps the changes that they report.
#pragma once
#include "stepper.h"

#define WHOLE_FILE INT64_MAX

// disk-reports.c
bool is_on_disk(dev_t device);
bool holds_reads(void);
// Makes a real path relative to the data folder, which it must be in.
const char *on_disk(const char *real_path);
// A path in /proc, and the real path, of one of the stepper's descriptors. Valid until the next call.
const char *link_to(int file);
const char *path_of(int file);
// The real path, which is kept until the next `forget_paths`.
const char *known_path(struct descriptor *descriptor);
void forget_paths(void);
// Opens the file of one of those descriptors for reading.
int open_again(int file);
// Returns space for the bytes that follow the event.
char *begin_event(const struct thread *thread, struct disk_event event, size_t size);
void report_event(const struct thread *thread, struct disk_event event, const char *path, const char *other_path);
// Reports a call once, before it is made. Returns 0 if the call may go on, and otherwise what the handler must return.
long announce(struct thread *thread, enum disk_call call, const char *real_path, const char *other_real_path);
// Ends an announced call, or goes on with `next_step` if there is one. The controller may hold the thread first.
long conclude(struct thread *thread, long result, long (*next_step)(struct thread *thread));

// disk.c
off_t size_of(const struct descriptor *descriptor);
// Where a write starts. `offset` is -1 for the position of the file, and `own_flags` are those of pwritev2.
off_t write_offset(const struct descriptor *to, off_t offset, int own_flags);
// The stepper makes a write in place of the thread. Returns its size or an error.
long write_for(struct thread *thread, const struct descriptor *to, const char *bytes, size_t size, off_t offset);
// Like `conclude`, with the sync that the flags may ask for.
long conclude_write(struct thread *thread, const struct descriptor *to, off_t offset, long size, int own_flags);

// direct.c
void set_direct(const struct descriptor *descriptor, bool is_on);
bool is_direct(const struct descriptor *descriptor);
bool is_misaligned(const struct descriptor *descriptor, const struct buffers *buffers, off_t offset);

// aio-requests.c
struct thread *find_aio_worker(pid_t id);

// mappings.c
bool is_mapped(ino_t inode);
// Reports what has changed in a range of a mapped file.
void compare_mapped(ino_t inode, off_t offset, off_t size);
// The same after a write to that range. Returns false if the file is not mapped.
bool compare_written(ino_t inode, off_t offset, off_t size);
void compare_all_mapped(void);
// Call this after a range has been cut off or made a hole.
void clear_mapped(ino_t inode, off_t offset, off_t size);
void forget_mapped(ino_t inode);

// names.c
// Resolves all parts of a path but the last. Returns false if that name is not in the data folder.
bool find_name_on_disk(const char *path, char real_path[PATH_MAX]);

// syncs.c
// The step that syncs the range in `attempt.disk`.
long sync_range(struct thread *thread);

// inodes.c
void note_path_modified(const char *path);
void note_folder_modified(const char *path);
