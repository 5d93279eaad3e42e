export const kubernetesVersion = "v1.36.0";

const [major = "", minor = ""] = kubernetesVersion.slice(1).split(".");

/** The kubernetes_build_info labels that apply here. Labels about the build and Go are omitted. */
export const buildLabels = { git_version: kubernetesVersion, major, minor } as const;
