/** Validation of Endpoints and EndpointSlices. */
import { duplicate, type FieldError, invalid, required } from "../field_errors.ts";
import type { CoreV1EndpointPort, Endpoint, EndpointAddress, Endpoints, EndpointSlice } from "../gen/types.ts";
import { labelValueProblems, portNumberProblems } from "../names.ts";
import {
  duplicateDetector,
  each,
  maxItems,
  oneOf,
  validateDnsLabel,
  validateDnsSubdomain,
  validateEach,
  validateFullyQualifiedName,
  validateIfSet,
  validateOptionalOneOf,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { validateIpField, validateNonSpecialIp } from "./ip_fields.ts";
import type { RuleContext } from "./types.ts";
import { isIpv6 } from "../lenient_ip.ts";

const protocols = ["SCTP", "TCP", "UDP"];

export function validateEndpoints({ subsets }: Endpoints, context: RuleContext): FieldError[] {
  const addressAt = ({ ip, hostname, nodeName }: EndpointAddress, at: string) => [
    ...validateIpField(ip, `${at}.ip`, context.features),
    ...validateNonSpecialIp(ip, `${at}.ip`, context.allowLoopbackEndpoints),
    ...validateIfSet(hostname, `${at}.hostname`, validateDnsLabel),
    ...nodeName === undefined ? [] : validateDnsSubdomain(nodeName, `${at}.nodeName`),
  ];
  return validateEach(subsets, "subsets", ({ addresses, notReadyAddresses, ports = [] }, at) => [
    ...(addresses ?? notReadyAddresses) === undefined
      ? [required(at, "must specify `addresses` or `notReadyAddresses`")]
      : [],
    ...validateEach(addresses, `${at}.addresses`, addressAt),
    ...validateEach(notReadyAddresses, `${at}.notReadyAddresses`, addressAt),
    ...validateEach(ports, `${at}.ports`, (port, at) => [
      ...(ports.length > 1 ? validateRequired : validateIfSet)(port.name, `${at}.name`, validateDnsLabel),
      ...each(portNumberProblems(port.port), `${at}.port`, port.port),
      ...validateProtocols(port, at),
    ]),
  ]);
}

function validateProtocols({ protocol, appProtocol }: Omit<CoreV1EndpointPort, "port">, path: string): FieldError[] {
  return [
    ...validateOptionalOneOf(protocol, `${path}.protocol`, protocols),
    ...appProtocol === undefined ? [] : validateQualifiedName(appProtocol, `${path}.appProtocol`),
  ];
}

export function validateSlice({ addressType, endpoints, ports }: EndpointSlice, context: RuleContext): FieldError[] {
  const tooMany = [...maxItems(endpoints, 1000, "endpoints"), ...maxItems(ports, 20_000, "ports")];
  if (tooMany.length > 0) return tooMany;
  const isRepeat = duplicateDetector();
  return [
    ...oneOf(addressType, "addressType", ["FQDN", "IPv4", "IPv6"]),
    ...validateEach(endpoints, "endpoints", (endpoint, at) => validateEndpoint(endpoint, addressType, context, at)),
    ...validateEach(ports, "ports", (port, at) => [
      ...validateIfSet(port.name, `${at}.name`, validateDnsLabel),
      ...isRepeat(port.name ?? "") ? [duplicate(`${at}.name`, port.name)] : [],
      ...validateProtocols(port, at),
    ]),
  ];
}

function validateEndpoint(endpoint: Endpoint, type: string, context: RuleContext, path: string): FieldError[] {
  const { addresses, nodeName, hostname, hints } = endpoint;
  const list = `${path}.addresses`;
  const errors = validateEach(addresses, list, (address, at) => {
    if (type === "FQDN") return validateFullyQualifiedName(address.replace(/(?<=.)\.$/, ""), at, 2);
    if (type !== "IPv4" && type !== "IPv6") return [];
    const problems = validateIpField(address, at, context.features);
    if (problems.length > 0) return problems;
    const isOfType = isIpv6(address) === (type === "IPv6");
    return [
      ...isOfType ? [] : [invalid(list, address, `must be an ${type} address`)],
      ...validateNonSpecialIp(address, at, context.allowLoopbackEndpoints),
    ];
  });
  if (addresses.length === 0) errors.push(required(list, "must contain at least 1 address"));
  errors.push(...maxItems(addresses, 100, list));
  if (nodeName !== undefined) errors.push(...validateDnsSubdomain(nodeName, `${path}.nodeName`));
  if (hostname !== undefined) errors.push(...validateDnsLabel(hostname, `${path}.hostname`));
  if (hints === undefined) return errors;
  return [
    ...errors,
    ...validateHints(hints.forZones, `${path}.hints.forZones`, (name, at) => each(labelValueProblems(name), at, name)),
    ...validateHints(hints.forNodes, `${path}.hints.forNodes`, validateDnsSubdomain),
  ];
}

function validateHints(
  hints: readonly { name: string }[] | undefined,
  path: string,
  check: (name: string, path: string) => FieldError[],
): FieldError[] {
  const tooMany = maxItems(hints, 8, path);
  if (tooMany.length > 0) return tooMany;
  const isRepeat = duplicateDetector();
  return validateEach(
    hints,
    path,
    ({ name }, at) => [...isRepeat(name) ? [duplicate(`${at}.name`, name)] : [], ...check(name, `${at}.name`)],
  );
}
