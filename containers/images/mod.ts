export * from "./types.ts";
export type { BuiltLayer, ImageMaker, ImagePlan, ImageWorkspace } from "./maker.ts";
export type { HostPlatform } from "./host_platform.ts";
export type { RegistrySettings } from "./remote/open.ts";
export { createImageStore, type ImageStoreDeps, type ImageStoreOptions } from "./store.ts";
export { unpackerMain, type UnpackerProgram } from "./unpacker.ts";
export { TarReader, type TarSink } from "./tar/reader.ts";
export { blockBytes, paddingOf, type TarEntry, TarError } from "./tar/types.ts";
export { decodeTarName, encodeEntry, endOfArchive, entryWithDefaults } from "./tar/writer.ts";
