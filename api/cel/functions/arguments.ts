import { CelError, isList, type Value } from "../values.ts";

/** Throws the error that the argument readers below raise for a value of the wrong type. */
export function throwNoSuchOverload(): never {
  throw new CelError("no such overload");
}

export function stringArgument(args: readonly Value[], index: number): string {
  const value = args[index];
  return typeof value === "string" ? value : throwNoSuchOverload();
}

export function intArgument(args: readonly Value[], index: number): number {
  const value = args[index];
  return typeof value === "bigint" ? Number(value) : throwNoSuchOverload();
}

export function listArgument(args: readonly Value[], index: number): readonly Value[] {
  const value = args[index];
  return isList(value) ? value : throwNoSuchOverload();
}

export function stringListArgument(args: readonly Value[], index: number): string[] {
  return listArgument(args, index).map((item) => typeof item === "string" ? item : throwNoSuchOverload());
}

export function instanceArgument<T>(args: readonly Value[], index: number, type: new (...parts: never[]) => T): T {
  const value = args[index];
  return value instanceof type ? value : throwNoSuchOverload();
}
