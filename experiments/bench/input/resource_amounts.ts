interface Resources {
  readonly cpu: number;
  readonly memory: number;
  readonly ephemeral: number;
  readonly extended: Iterable<readonly [string, number]>;
}

/** Lists a pod's requests or a node's resources by their names in the API, without zeros. CPU is in millicores. */
export function amountsOf({ cpu, memory, ephemeral, extended }: Resources): (readonly [string, number])[] {
  return [...Object.entries({ cpu, memory, "ephemeral-storage": ephemeral }), ...extended].filter(([, amount]) =>
    amount > 0
  );
}
