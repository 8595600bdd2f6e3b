const helper = {
  image: "{{ .Values.image.repository }}:tools",
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
};

/** A value for each extension point of the chart. */
export const EXTENSIONS = {
  commonLabels: { team: "shop" },
  commonAnnotations: { owner: "shop" },
  podLabels: { tier: "storage" },
  containerSecurityContext: { readOnlyRootFilesystem: false },
  serviceAccount: { create: true, annotations: { role: "backups" } },
  automountServiceAccountToken: true,
  service: { type: "LoadBalancer", annotations: { internal: "true" } },
  networkPolicy: {
    enabled: true,
    allowExternal: false,
    extraIngress: [{ ports: [{ port: 8080 }] }],
  },
  affinity: { nodeAffinity: {} },
  topologySpreadConstraints: [
    { topologyKey: "rack", maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" },
  ],
  extraEnvVars: [{ name: "RELEASE", value: "{{ .Release.Name }}" }],
  extraEnvVarsCM: "settings",
  extraEnvVarsSecret: "bucket",
  extraVolumes: [{ name: "extra", emptyDir: {} }],
  extraVolumeMounts: [{ name: "extra", mountPath: "/extra" }],
  initContainers: [{ name: "first", ...helper }],
  sidecars: [{ name: "beside", ...helper }],
  extraDeploy: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } }],
  backups: { copyTo: ":s3:backups/shop", storage: { existingClaim: "shared" } },
};
