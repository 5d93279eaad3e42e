/** `T`, with every property that may be undefined made optional instead. */
export type WithoutUndefined<T> =
  & { [K in keyof T as undefined extends T[K] ? never : K]: T[K] }
  & { [K in keyof T as undefined extends T[K] ? K : never]?: Exclude<T[K], undefined> };

/** Returns a shallow copy without the undefined properties, as `exactOptionalPropertyTypes` demands. Not for hot paths. */
export function omitUndefined<const T extends object>(fields: T): WithoutUndefined<T> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as WithoutUndefined<T>;
}

export function copyField<T extends object, K extends keyof T>(to: T, from: T | undefined, key: K): void {
  const value = from?.[key];
  if (value === undefined) delete to[key];
  else to[key] = value;
}

export type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** Gives `target` the fields of `source` and no others, for callers that hold a reference to it. */
export function replaceContents<T extends object>(target: T, source: T): void {
  for (const name of Object.keys(target)) Reflect.deleteProperty(target, name);
  Object.assign(target, source);
}
