import { usageError } from "../../system/portable.ts";
import { type CloudSpec, maxWorkers as mostWorkers } from "../../model/mod.ts";
import type { OptionValues } from "../../options/mod.ts";

/** Validates the cloud options. Returns undefined if no cloud is requested. @throws CliError */
export function readCloudRequest(
  request: OptionValues & { readonly workers: number },
): CloudSpec | undefined {
  const { cloud: name = "sauropod", minWorkers: min = 1, maxWorkers: max, workers } = request;
  if (!/^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/.test(name)) {
    throw usageError(
      `Invalid --cloud "${name}": use up to 40 lower-case letters, digits and inner dashes, beginning with a letter`,
    );
  }
  if (max === undefined) return request.cloud === undefined ? undefined : { name };
  if (!(max >= 1 && max <= mostWorkers)) {
    throw usageError(`Invalid --max-workers ${max}: must be from 1 to ${mostWorkers}`);
  }
  if (!(min >= 0 && min <= max)) {
    throw usageError(`Invalid --min-workers ${min}: must be from 0 to --max-workers, ${max}`);
  }
  if (workers < min || workers > max) {
    throw usageError(`Invalid --workers ${workers}: the autoscaler keeps ${min} to ${max}`);
  }
  if (request.allInOne === true) {
    throw usageError("--max-workers does not go with --all-in-one, which restarts for every worker");
  }
  return { name, workers: { min, max } };
}
