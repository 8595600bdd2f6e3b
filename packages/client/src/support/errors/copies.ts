/**
 * Makes `instanceof` accept instances from another copy of the SDK, as in a process with several bundles, or after a
 * hot reload. Subclasses that are not listed keep the ordinary check.
 * @param classes by name: a bundler may rename the classes themselves
 */
export function recognizeCopies(classes: Record<string, { readonly prototype: object }>): void {
  for (const [name, type] of Object.entries(classes)) {
    const brand = Symbol.for(`conclave.${name}`);
    Object.defineProperty(type.prototype, brand, { value: true });
    Object.defineProperty(type, Symbol.hasInstance, {
      value(this: unknown, value: unknown): boolean {
        if (this !== type) return Function.prototype[Symbol.hasInstance].call(this, value);
        return typeof value === "object" && value !== null && brand in value;
      },
    });
  }
}
