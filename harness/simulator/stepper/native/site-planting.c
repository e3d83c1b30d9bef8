// Learns the sites of each file whose code a process maps, and writes their breakpoints.
#include <fcntl.h>
#include <sys/mman.h>

#include "sites.h"

#define CHUNK_BYTES (16 * PAGE_BYTES)
// Above this many sites, it is cheaper to write whole pages.
#define MAX_SINGLE_WRITES 256

static struct code *codes;

static bool is_same_file(const struct stat *one, const struct stat *other) {
  return one->st_dev == other->st_dev && one->st_ino == other->st_ino && one->st_size == other->st_size &&
         memcmp(&one->st_mtim, &other->st_mtim, sizeof one->st_mtim) == 0;
}

static void *copy_of(const void *bytes, size_t size) { return memcpy(allocate(size + 1), bytes, size); }

// A file without sites is remembered too, with a count of 0.
static struct code *code_of(int file, const char *path, bool is_library) {
  struct stat status;
  must(fstat(file, &status), "inspect a program");
  for (struct code *it = codes; it; it = it->next)
    if (is_same_file(&it->status, &status)) return it;
  struct frame answer = ask(is_library ? ABOUT_LIBRARY : ABOUT_PROGRAM, path, strlen(path));
  struct code *it = allocate(sizeof *it);
  *it = (struct code){codes, status, .header = {0}};
  codes = it;
  if (answer.size == 0) return it;
  it->header = *(const struct code_header *)answer.data;
  size_t count = it->header.count, offset_bytes = count * sizeof *it->offsets;
  CHECK(count > 0 && answer.size == sizeof it->header + offset_bytes + count);
  it->offsets = copy_of(answer.data + sizeof it->header, offset_bytes);
  it->states = copy_of(answer.data + sizeof it->header + offset_bytes, count);
  CHECK(it->offsets[count - 1] + BREAKPOINT_BYTES <= status.st_size);
  it->bytes = mmap(NULL, status.st_size, PROT_READ, MAP_PRIVATE, file, 0);
  must(it->bytes == MAP_FAILED ? -1 : 0, "map a program");
  return it;
}

static bool contains(const struct region *region, unsigned long address) {
  return region->start <= address && address < region->end;
}

const struct region *region_at(const struct process *process, unsigned long address) {
  for (int at = 0; at < process->region_count; at++)
    if (contains(&process->regions[at], address)) return &process->regions[at];
  return NULL;
}

// An instruction that differs from the file's has been patched, and is left alone.
static void put_breakpoint(char *instruction, const struct code *code, uint32_t offset) {
  if (memcmp(instruction, code->bytes + offset, BREAKPOINT_BYTES) == 0)
    memcpy(instruction, BREAKPOINT, BREAKPOINT_BYTES);
}

void set_breakpoint(const struct thread *thread, const struct region *region, uint32_t offset, bool is_set) {
  unsigned long address = region->base + offset, inside = address % sizeof(long);
  long word;
  if (!contains(region, address) || !TRACE(PTRACE_PEEKTEXT, thread, address - inside, &word)) return;
  if (is_set) put_breakpoint((char *)&word + inside, region->code, offset);
  else memcpy((char *)&word + inside, region->code->bytes + offset, BREAKPOINT_BYTES);
  TRACE(PTRACE_POKETEXT, thread, address - inside, word);
}

// Each page that is written becomes a private copy, so this skips those without a breakpoint.
static void plant(const struct thread *thread, const struct region *region, uint8_t state) {
  static char chunk[CHUNK_BYTES];
  const struct code *code = region->code;
  snprintf(chunk, sizeof chunk, "/proc/%d/mem", thread->id);
  int memory = (int)must(open(chunk, O_RDWR | O_CLOEXEC), "open a program's memory");
  for (uint32_t first = 0, end; first < code->header.count; first = end) {
    end = first + 1;
    unsigned long start = region->base + code->offsets[first];
    if (!(code->states[first] & state) || !contains(region, start)) continue;
    size_t size = BREAKPOINT_BYTES, limit = MIN(sizeof chunk, region->end - start);
    for (; end < code->header.count; end++) {
      size_t needed = code->offsets[end] - code->offsets[first] + BREAKPOINT_BYTES;
      if (needed > MIN(limit, size + PAGE_BYTES)) break;
      if (code->states[end] & state) size = needed;
    }
    if (!peek(thread, (long)start, chunk, size)) continue;
    for (uint32_t at = first; at < end; at++)
      if (code->states[at] & state)
        put_breakpoint(chunk + (code->offsets[at] - code->offsets[first]), code, code->offsets[at]);
    must(pwrite(memory, chunk, size, (off_t)start), "write breakpoints");
  }
  close(memory);
}

void note_code(struct thread *thread, unsigned long address, bool is_library) {
  static struct mapping mapping;
  struct process *process = thread->process;
  if (!is_library) process->region_count = 0;
  if (!has_code_sites || !find_mapping(thread->id, address, &mapping)) return;
  for (int at = process->region_count; at-- > 0;)
    if (process->regions[at].start < mapping.end && mapping.start < process->regions[at].end)
      process->regions[at] = process->regions[--process->region_count];
  int file = mapping.path[0] == '/' ? open(mapping.path, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return;
  struct code *code = code_of(file, mapping.path, is_library);
  close(file);
  if (code->header.count == 0) return;
  struct region region = {code, mapping.start, mapping.end, mapping.start - mapping.offset,
                          is_library ? mapping.inode : 0};
  process->regions = grow(process->regions, &process->region_capacity, process->region_count + 1, sizeof region);
  process->regions[process->region_count++] = region;
  plant(thread, &region, IS_UNSEEN | IS_ARMED);
}

void inherit_code(struct process *child, const struct process *parent) {
  if (parent->region_count == 0) return;
  child->region_count = child->region_capacity = parent->region_count;
  child->regions = copy_of(parent->regions, parent->region_count * sizeof *parent->regions);
}

// No call is trapped when a library is unloaded, and other data may be in its place.
static bool is_still_mapped(const struct thread *thread, const struct region *region) {
  static struct mapping it;
  if (!region->library_inode) return true;
  return find_mapping(thread->id, region->start, &it) && it.inode == region->library_inode &&
         it.start - it.offset == region->base;
}

void arm_sites(const struct frame *frame) {
  const uint32_t *sites = (const uint32_t *)frame->data;
  size_t count = frame->size / sizeof *sites;
  for (struct code *it = codes; it; it = it->next)
    for (size_t at = 0; it->header.table == frame->id && at < count; at++) {
      CHECK(sites[at] < it->header.count);
      it->states[sites[at]] |= IS_ARMED;
    }
  EACH_PROCESS(process) {
    const struct thread *thread = find_thread(process->id);
    for (int index = 0; thread && index < process->region_count; index++) {
      const struct region *region = &process->regions[index];
      if (region->code->header.table != frame->id || !is_still_mapped(thread, region)) continue;
      if (count > MAX_SINGLE_WRITES) plant(thread, region, IS_ARMED);
      else
        for (size_t at = 0; at < count; at++) set_breakpoint(thread, region, region->code->offsets[sites[at]], true);
    }
  }
}
