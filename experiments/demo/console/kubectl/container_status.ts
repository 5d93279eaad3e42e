import type { ContainerStatus, Pod } from "../../../../api/gen/types.ts";

export function containerStatus({ status }: Pod, name: string): ContainerStatus | undefined {
  return [...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []].find((each) =>
    each.name === name
  );
}
