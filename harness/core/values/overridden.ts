/** Replaces some members. A spread would lose the methods of a class, and a prototype chain its private fields. */
export function overridden<T extends object>(object: T, overrides: Partial<T>): T {
  return new Proxy(object, {
    get(target, key) {
      const value = Reflect.get(key in overrides ? overrides : target, key);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}
