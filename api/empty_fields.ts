/** The codec drops empty lists and maps, as Go does on output. A few of upstream's checks tell them from absent ones. */
import { replaceContents } from "../base/objects.ts";
import { clone } from "./json_value.ts";

const droppedNames = new WeakMap<object, Set<string>>();
/** Few requests have an empty field, and only their objects are searched for one. */
const objectsWithEmptyFields = new WeakSet<object>();

/** Records that the request had an empty list or map in the field `name` of `holder`. */
export function noteEmptyField(holder: object, name: string): void {
  droppedNames.getOrInsertComputed(holder, () => new Set()).add(name);
}

export function noteObjectWithEmptyFields(object: object): void {
  objectsWithEmptyFields.add(object);
}

/** Returns the names of the fields that the request had, including the empty ones. */
export function givenFields(holder: object): string[] {
  return [...Object.keys(holder), ...droppedNames.get(holder) ?? []];
}

export function wasGiven<T extends object>(holder: T, name: keyof T & string): boolean {
  return holder[name] !== undefined || droppedNames.get(holder)?.has(name) === true;
}

/** Copies a request's object. Unlike a plain clone, the copy remembers the empty fields. */
export function cloneRequest<T extends object>(object: T): T {
  const copy = clone(object);
  if (objectsWithEmptyFields.has(object)) copyNotes(object, copy);
  return copy;
}

/** Replaces the contents of a request's object by those of a newly decoded one, including its empty fields. */
export function replaceRequest<T extends object>(object: T, decoded: T): void {
  replaceContents(object, decoded);
  droppedNames.set(object, droppedNames.get(decoded) ?? new Set());
}

function copyNotes(from: object, to: object): void {
  const names = droppedNames.get(from);
  if (names !== undefined) droppedNames.set(to, names);
  for (const [key, value] of Object.entries(from)) {
    if (typeof value === "object" && value !== null) copyNotes(value, Reflect.get(to, key));
  }
}
