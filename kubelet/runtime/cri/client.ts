import { ProtobufError } from "../../../base/protobuf.ts";
import { type DialHttp2, GrpcClient, type GrpcClientCall, grpcCode, GrpcError } from "../../../platform/grpc/mod.ts";
import type { Address, Timers } from "../../../platform/mod.ts";
import { RuntimeError, type RuntimeErrorKind } from "../types.ts";
import { criCallMs } from "./limits.ts";
import { criCodec, type CriInput, type CriMessage, type CriName } from "./messages.ts";

/** The CRI methods in use, with their service and response type. Each request type is `NAMERequest`. */
const methods = {
  Attach: ["RuntimeService", "AttachResponse"],
  CreateContainer: ["RuntimeService", "CreateContainerResponse"],
  Exec: ["RuntimeService", "ExecResponse"],
  ImageStatus: ["ImageService", "ImageStatusResponse"],
  ListContainerStats: ["RuntimeService", "ListContainerStatsResponse"],
  ListContainers: ["RuntimeService", "ListContainersResponse"],
  ListImages: ["ImageService", "ListImagesResponse"],
  ListPodSandbox: ["RuntimeService", "ListPodSandboxResponse"],
  ListPodSandboxStats: ["RuntimeService", "ListPodSandboxStatsResponse"],
  ContainerStatus: ["RuntimeService", "ContainerStatusResponse"],
  PodSandboxStatus: ["RuntimeService", "PodSandboxStatusResponse"],
  PortForward: ["RuntimeService", "PortForwardResponse"],
  PullImage: ["ImageService", "PullImageResponse"],
  RemoveContainer: ["RuntimeService", "Empty"],
  RemoveImage: ["ImageService", "Empty"],
  RemovePodSandbox: ["RuntimeService", "Empty"],
  ReopenContainerLog: ["RuntimeService", "Empty"],
  RunPodSandbox: ["RuntimeService", "RunPodSandboxResponse"],
  RuntimeConfig: ["RuntimeService", "RuntimeConfigResponse"],
  StartContainer: ["RuntimeService", "Empty"],
  Status: ["RuntimeService", "StatusResponse"],
  StopContainer: ["RuntimeService", "Empty"],
  StopPodSandbox: ["RuntimeService", "Empty"],
  UpdateContainerResources: ["RuntimeService", "Empty"],
  UpdateRuntimeConfig: ["RuntimeService", "Empty"],
  Version: ["RuntimeService", "VersionResponse"],
} as const satisfies Readonly<Record<string, readonly [service: string, answer: CriName]>>;

export type CriMethod = keyof typeof methods;
type Request<M extends CriMethod> = CriInput<`${M}Request`>;
type CriResponse<M extends CriMethod> = CriMessage<typeof methods[M][1]>;

export interface CriClient {
  /** @throws {GrpcError} */
  call<M extends CriMethod>(method: M, request: Request<M>, timeoutMs?: number): Promise<CriResponse<M>>;
  /** Streams container events. @param onEnd called exactly once, when the stream ends or fails */
  events(
    onEvent: (event: CriMessage<"ContainerEventResponse">) => void,
    onEnd: (error: GrpcError | null) => void,
  ): Promise<GrpcClientCall>;
  close(): void;
}

/** @param address the runtime's socket, such as `unix:/run/containerd/containerd.sock` */
export function createCriClient(address: Address, deps: { dialHttp2: DialHttp2; timers: Timers }): CriClient {
  const grpc = new GrpcClient({ address }, { dial: deps.dialHttp2, timers: deps.timers });
  return {
    async call<M extends CriMethod>(method: M, request: Request<M>, timeoutMs = criCallMs): Promise<CriResponse<M>> {
      const [service, answer] = methods[method];
      const bytes = criCodec.encode(`${method}Request`, request);
      const message = await grpc.unary(`/runtime.v1.${service}/${method}`, bytes, timeoutMs);
      return decode(answer, message) as CriResponse<M>; // The type is derived from the same `methods` table.
    },
    events(onEvent, onEnd) {
      return grpc.stream("/runtime.v1.RuntimeService/GetContainerEvents", {
        onMessage: (message) => onEvent(decode("ContainerEventResponse", message)),
        onEnd,
      }, criCallMs).then((call) => {
        call.send(criCodec.encode("GetEventsRequest", {}));
        call.end();
        return call;
      });
    },
    close: () => grpc.close(),
  };
}

function decode<N extends CriName>(name: N, bytes: Uint8Array): CriMessage<N> {
  try {
    return criCodec.decode(name, bytes);
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    throw new GrpcError(grpcCode.internal, `the response is not a valid ${name}: ${error.message}`, { cause: error });
  }
}

export function isNotFound(error: unknown): boolean {
  return error instanceof GrpcError && error.code === grpcCode.notFound;
}

export function isUnimplemented(error: unknown): boolean {
  return error instanceof GrpcError && error.code === grpcCode.unimplemented;
}

/** Converts a gRPC error to a RuntimeError. @param kind used unless the status code maps to a specific kind */
export function toRuntimeError(error: unknown, kind: RuntimeErrorKind = "failed"): unknown {
  if (!(error instanceof GrpcError)) return error;
  const known = error.code === grpcCode.notFound
    ? "notFound"
    : error.code === grpcCode.unimplemented
    ? "unsupported"
    : kind;
  return new RuntimeError(known, error.message, { cause: error });
}
