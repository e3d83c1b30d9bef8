// What the headers of musl lack, or name differently.
#pragma once
#include <fcntl.h>
#include <linux/falloc.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/uio.h>

#ifndef STATX_BASIC_STATS
#include <linux/stat.h>
#endif
#ifndef RWF_APPEND
#define RWF_HIPRI 1
#define RWF_DSYNC 2
#define RWF_SYNC 4
#define RWF_NOWAIT 8
#define RWF_APPEND 16
#endif
#ifndef RENAME_EXCHANGE
#define RENAME_EXCHANGE 2
#endif
#ifndef sigev_notify_thread_id
#define sigev_notify_thread_id _sigev_un._tid
#endif

// musl's structures are longer than the kernel's, and would overflow the buffers of a program.
#define RUSAGE_BYTES (offsetof(struct rusage, ru_nivcsw) + sizeof(long))
#define SYSINFO_BYTES (offsetof(struct sysinfo, mem_unit) + sizeof(long))
