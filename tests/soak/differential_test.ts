import { testBesideKubernetes } from "../differential/slice.ts";

const suites = ["requests", "objects", "definitions", "conversions", "decisions", "controllers"];
testBesideKubernetes("1.33", { kubernetesVersion: "1.33", featureGates: [] }, suites);
