/** Validation of Endpoints and EndpointSlices. */
import { duplicate, type FieldError, invalid, required } from "../field_errors.ts";
import type { CoreV1EndpointPort, Endpoint, EndpointAddress, Endpoints, EndpointSlice } from "../gen/types.ts";
import { labelValue, portNumber } from "../names.ts";
import {
  duplicateDetector,
  each,
  eachItem,
  fullyQualifiedAt,
  ifSet,
  maxItems,
  oneOf,
  optionalOneOf,
  validateDnsLabel,
  validateDnsSubdomain,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { nonSpecialIp, validateIpField } from "./ip_fields.ts";
import type { RuleContext } from "./types.ts";

const protocols = ["SCTP", "TCP", "UDP"];

export function validateEndpoints({ subsets }: Endpoints, context: RuleContext): FieldError[] {
  const addressAt = ({ ip, hostname, nodeName }: EndpointAddress, at: string) => [
    ...validateIpField(ip, `${at}.ip`),
    ...nonSpecialIp(ip, `${at}.ip`, context.allowLoopbackEndpoints),
    ...ifSet(hostname, `${at}.hostname`, validateDnsLabel),
    ...nodeName === undefined ? [] : validateDnsSubdomain(nodeName, `${at}.nodeName`),
  ];
  return eachItem(subsets, "subsets", ({ addresses, notReadyAddresses, ports = [] }, at) => [
    ...(addresses ?? notReadyAddresses) === undefined
      ? [required(at, "must specify `addresses` or `notReadyAddresses`")]
      : [],
    ...eachItem(addresses, `${at}.addresses`, addressAt),
    ...eachItem(notReadyAddresses, `${at}.notReadyAddresses`, addressAt),
    ...eachItem(ports, `${at}.ports`, (port, at) => [
      ...(ports.length > 1 ? validateRequired : ifSet)(port.name, `${at}.name`, validateDnsLabel),
      ...each(portNumber(port.port), `${at}.port`, port.port),
      ...validateProtocols(port, at),
    ]),
  ]);
}

function validateProtocols({ protocol, appProtocol }: Omit<CoreV1EndpointPort, "port">, path: string): FieldError[] {
  return [
    ...optionalOneOf(protocol, `${path}.protocol`, protocols),
    ...appProtocol === undefined ? [] : validateQualifiedName(appProtocol, `${path}.appProtocol`),
  ];
}

export function validateSlice({ addressType, endpoints, ports }: EndpointSlice, context: RuleContext): FieldError[] {
  const tooMany = [...maxItems(endpoints, 1000, "endpoints"), ...maxItems(ports, 20_000, "ports")];
  if (tooMany.length > 0) return tooMany;
  const isRepeat = duplicateDetector();
  return [
    ...oneOf(addressType, "addressType", ["FQDN", "IPv4", "IPv6"]),
    ...eachItem(endpoints, "endpoints", (endpoint, at) => validateEndpoint(endpoint, addressType, context, at)),
    ...eachItem(ports, "ports", (port, at) => [
      ...ifSet(port.name, `${at}.name`, validateDnsLabel),
      ...isRepeat(port.name ?? "") ? [duplicate(`${at}.name`, port.name)] : [],
      ...validateProtocols(port, at),
    ]),
  ];
}

function validateEndpoint(endpoint: Endpoint, type: string, context: RuleContext, path: string): FieldError[] {
  const { addresses, nodeName, hostname, hints } = endpoint;
  const list = `${path}.addresses`;
  const errors = eachItem(addresses, list, (address, at) => {
    if (type === "FQDN") return fullyQualifiedAt(address.replace(/(?<=.)\.$/, ""), at, 2);
    if (type !== "IPv4" && type !== "IPv6") return [];
    const problems = validateIpField(address, at);
    if (problems.length > 0) return problems;
    const isOfType = address.includes(":") === (type === "IPv6");
    return [
      ...isOfType ? [] : [invalid(list, address, `must be an ${type} address`)],
      ...nonSpecialIp(address, at, context.allowLoopbackEndpoints),
    ];
  });
  if (addresses.length === 0) errors.push(required(list, "must contain at least 1 address"));
  errors.push(...maxItems(addresses, 100, list));
  if (nodeName !== undefined) errors.push(...validateDnsSubdomain(nodeName, `${path}.nodeName`));
  if (hostname !== undefined) errors.push(...validateDnsLabel(hostname, `${path}.hostname`));
  if (hints === undefined) return errors;
  return [
    ...errors,
    ...validateHints(hints.forZones, `${path}.hints.forZones`, (name, at) => each(labelValue(name), at, name)),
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
  return eachItem(
    hints,
    path,
    ({ name }, at) => [...isRepeat(name) ? [duplicate(`${at}.name`, name)] : [], ...check(name, `${at}.name`)],
  );
}
