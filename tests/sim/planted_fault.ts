/** A fault that a test puts into the product, to show that a simulated world detects it. */
export interface PlantedFault {
  readonly name: string;
  readonly symptom: RegExp;
  /** It catches the fault today. */
  readonly seed: number;
  plant(): Disposable;
}

export function replace<T, K extends keyof T>(prototype: T, method: K, wrong: T[K]): Disposable {
  const right = prototype[method];
  prototype[method] = wrong;
  return { [Symbol.dispose]: () => void (prototype[method] = right) };
}
