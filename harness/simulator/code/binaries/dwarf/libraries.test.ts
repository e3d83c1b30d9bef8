import { expect, test } from "vitest";
import { describeFile, describeFunction } from "./libraries.ts";

test.each([
  ["_ZNK2db5StoreIiE3getEi.cold", "db::Store::get", ""],
  ["_ZN12_GLOBAL__N_13getIiEEPKcT_", "get", ""],
  ["_ZN3KeyltERKS_", "Key::operator<", ""],
  ["_ZNSt10lock_guardISt5mutexED2Ev", "std::lock_guard::~lock_guard", "unlock"],
  ["_ZNKSt13__atomic_baseIiEcviEv", "std::__atomic_base::operator int", "an atomic load"],
  ["_RNvNtCs1234_2kv5store3get", "kv::store::get", ""],
  ["<kv::Store<T> as core::fmt::Debug>::fmt", "kv::Store::fmt", ""],
  ["tokio::sync::Mutex<T>::lock::{{closure}}", "tokio::sync::Mutex::lock::{{closure}}", "lock"],
  ["parking_lot::RawMutex::unlock_slow", "parking_lot::RawMutex::unlock_slow", "unlock"],
  ["pthread_mutex_init", "pthread_mutex_init", ""],
  ["read", "read", ""],
  ["_Z999", "Z999", ""],
])("%s is named %s", (symbol, name, operation) => {
  expect(describeFunction(symbol)).toMatchObject({ name, operation });
});

test.each([
  ["/usr/src/app/include/store.h", "own"],
  ["/app/third_party/json.hpp", "dependency"],
  ["/home/me/.cargo/registry/src/index/tokio-1.0.0/src/lib.rs", "dependency"],
  ["/usr/include/boost/asio.hpp", "dependency"],
  ["/usr/include/c++/12/mutex", "library"],
  ["/rustc/59807616/library/std/src/rt.rs", "library"],
  ["/app/aes.S", "library"],
])("%s is %s", (path, origin) => {
  expect(describeFile(path).origin).toBe(origin);
});
