// The plan's probabilities and durations, and the random streams that they apply to.
#include "stepper.h"

struct policy policy;
static uint64_t states[PURPOSE_COUNT];

// The values come by name, so the two lists cannot drift apart unnoticed.
void set_policy(const char *text, size_t count) {
  CHECK(count == sizeof policy / sizeof(int64_t));
#define POLICY(name) {" " #name "=", &policy.name},
  const struct {
    const char *label;
    int64_t *value;
  } entries[] = {
#include "policy.def"
  };
  for (size_t at = 0; at < COUNT(entries); at++) {
    const char *found = strstr(text, entries[at].label);
    if (!found) fail_check("the policy lacks%s", entries[at].label);
    *entries[at].value = strtol(found + strlen(entries[at].label), NULL, 10);
  }
}

// SplitMix64
static uint64_t next_word(uint64_t *state) {
  uint64_t word = *state += 0x9e3779b97f4a7c15;
  word = (word ^ word >> 30) * 0xbf58476d1ce4e5b9;
  word = (word ^ word >> 27) * 0x94d049bb133111eb;
  return word ^ word >> 31;
}

void seed_streams(uint64_t seed) {
  for (size_t at = 0; at < COUNT(states); at++) states[at] = next_word(&seed);
}

int64_t random_below(enum purpose purpose, int64_t bound) {
  CHECK(bound > 0);
  return (int64_t)(next_word(&states[purpose]) % (uint64_t)bound);
}

bool one_in(enum purpose purpose, int64_t odds) { return random_below(purpose, odds) == 0; }

void fill_random(void *bytes, size_t size) {
  for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
    uint64_t word = next_word(&states[FOR_PROGRAMS]);
    memcpy((char *)bytes + at, &word, MIN(sizeof word, size - at));
  }
}
