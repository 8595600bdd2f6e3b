/**
 * Adds a property that is left out when a program serializes a lock. A subclass that has its own
 * member of that name keeps it.
 */
export function defineHidden(object: object, name: string, value: unknown): void {
  if (name in object) return;
  Object.defineProperty(object, name, { value, writable: true, configurable: true });
}
