/** Matches `group/resource` of the writes that are not a controller's work: Events, Leases and auth reviews. */
export const bookkeeping =
  /^((events\.k8s\.io)?\/events|coordination\.k8s\.io\/leases|auth(entic|oriz)ation\.k8s\.io\/.*)$/;
