/**
 * The API server's internal Go types, which validation messages print. By default such a type has the fields of the
 * API type, in the order of their protobuf numbers, with capitalized names. These are the exceptions.
 */

const container = "name image command args workingDir ports envFrom env resources resizePolicy restartPolicy " +
  "restartPolicyRules volumeMounts volumeDevices livenessProbe readinessProbe startupProbe lifecycle " +
  "terminationMessagePath terminationMessagePolicy imagePullPolicy securityContext stdin stdinOnce tty";
const iscsi = "targetPortal iqn lun iscsiInterface fsType readOnly portals chapAuthDiscovery:DiscoveryCHAPAuth " +
  "chapAuthSession:SessionCHAPAuth secretRef initiatorName";
const rbd = "monitors:CephMonitors image:RBDImage fsType pool:RBDPool user:RadosUser keyring secretRef readOnly";

export const persistentSourceFields =
  "gcePersistentDisk awsElasticBlockStore hostPath glusterfs nfs rbd quobyte iscsi " +
  "flexVolume cinder cephfs:CephFS fc flocker azureFile vsphereVolume azureDisk photonPersistentDisk portworxVolume " +
  "scaleIO local storageos:StorageOS csi";

/** Internally these are fields of a pod's security context. */
export const podNamespaceFields = "hostNetwork hostPID hostIPC shareProcessNamespace hostUsers";

/** The fields in order, as `apiName` or `apiName:GoName`. */
export const internalFields: Readonly<Record<string, string>> = {
  "core.v1.AzureDiskVolumeSource": "diskName diskURI:DataDiskURI cachingMode fsType readOnly kind",
  "core.v1.ConfigMapKeySelector": "name key optional",
  "core.v1.ConfigMapProjection": "name items optional",
  "core.v1.ConfigMapVolumeSource": "name items defaultMode optional",
  "core.v1.Container": container,
  "core.v1.EphemeralContainer": `${container} targetContainerName`,
  "core.v1.FCVolumeSource": "targetWWNs lun fsType readOnly wwids:WWIDs",
  "core.v1.GlusterfsPersistentVolumeSource": "endpoints:EndpointsName path readOnly endpointsNamespace",
  "core.v1.GlusterfsVolumeSource": "endpoints:EndpointsName path readOnly",
  "core.v1.ISCSIPersistentVolumeSource": iscsi,
  "core.v1.ISCSIVolumeSource": iscsi,
  "core.v1.PersistentVolumeClaimSpec": "accessModes selector resources volumeName storageClassName volumeMode " +
    "dataSource dataSourceRef volumeAttributesClassName",
  "core.v1.PersistentVolumeSpec":
    `capacity ${persistentSourceFields} accessModes claimRef persistentVolumeReclaimPolicy ` +
    "storageClassName mountOptions volumeMode nodeAffinity volumeAttributesClassName",
  "core.v1.PhotonPersistentDiskVolumeSource": "pdID:PdID fsType",
  "core.v1.PodSecurityContext": "seLinuxOptions windowsOptions runAsUser runAsGroup runAsNonRoot supplementalGroups " +
    "supplementalGroupsPolicy fsGroup fsGroupChangePolicy sysctls seccompProfile appArmorProfile seLinuxChangePolicy",
  "core.v1.PodSpec": "volumes initContainers containers ephemeralContainers restartPolicy " +
    "terminationGracePeriodSeconds activeDeadlineSeconds dnsPolicy nodeSelector serviceAccountName " +
    "automountServiceAccountToken nodeName securityContext imagePullSecrets hostname subdomain setHostnameAsFQDN " +
    "affinity schedulerName tolerations hostAliases priorityClassName priority preemptionPolicy dnsConfig " +
    "readinessGates runtimeClassName overhead enableServiceLinks topologySpreadConstraints os schedulingGates " +
    "resourceClaims resources hostnameOverride",
  "core.v1.Probe": "exec httpGet tcpSocket grpc initialDelaySeconds timeoutSeconds periodSeconds successThreshold " +
    "failureThreshold terminationGracePeriodSeconds",
  "core.v1.RBDPersistentVolumeSource": rbd,
  "core.v1.RBDVolumeSource": rbd,
  "core.v1.SecretKeySelector": "name key optional",
  "core.v1.SecretProjection": "name items optional",
  "core.v1.SecurityContext": "capabilities privileged seLinuxOptions windowsOptions runAsUser runAsGroup " +
    "runAsNonRoot readOnlyRootFilesystem allowPrivilegeEscalation procMount seccompProfile appArmorProfile",
  "core.v1.Volume": "name hostPath emptyDir gcePersistentDisk awsElasticBlockStore gitRepo secret nfs iscsi " +
    "glusterfs persistentVolumeClaim rbd quobyte flexVolume cinder cephfs:CephFS flocker downwardAPI fc azureFile " +
    "configMap vsphereVolume azureDisk photonPersistentDisk projected portworxVolume scaleIO storageos:StorageOS " +
    "csi ephemeral image",
  "core.v1.VolumeMount": "name readOnly recursiveReadOnly mountPath subPath mountPropagation subPathExpr",
  "resource.v1.DeviceAttribute": "int:IntValue bool:BoolValue string:StringValue version:VersionValue",
  "resource.v1.DeviceClaimConfiguration": "requests opaque",
};
