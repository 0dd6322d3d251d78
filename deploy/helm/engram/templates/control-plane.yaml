{{- if .Values.controlPlane.enabled }}
{{- $plane := .Values.controlPlane }}
{{- $name := printf "%s-control-plane" .Release.Name }}
{{- if not (hasPrefix "s3://" $plane.backupStore) }}
{{- fail "controlPlane.backupStore must be s3://BUCKET/PREFIX" }}
{{- end }}
{{- if and .Values.watchNamespaces (not (has .Release.Namespace .Values.watchNamespaces)) }}
{{- fail "the control plane creates clusters in the release's namespace; add it to watchNamespaces" }}
{{- end }}
{{- /* helm upgrade --reuse-values from an earlier release has no such value. */}}
{{- $oidc := ternary $plane.oidc dict (not (empty ($plane.oidc | default dict).issuer)) }}
{{- if and $oidc (not (and $oidc.publicUrl $oidc.clientId (or $oidc.adminGroups $oidc.readOnlyGroups))) }}
{{- fail "controlPlane.oidc needs publicUrl, clientId, and adminGroups or readOnlyGroups" }}
{{- end }}
{{- $userIds := include "engram.userIds" . }}
{{- if and (eq $userIds "Platform") (not .Values.pod.userIds) }}
{{- /* A control plane that already runs with the fixed ids keeps them, since they own its files. */}}
{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace $name }}
{{- if and (dig "status" "readyReplicas" 0 $running) (dig "spec" "template" "spec" "securityContext" "runAsUser" 0 $running) }}
{{- $userIds = "Fixed" }}
{{- end }}
{{- end }}
{{- $template := deepCopy $plane.clusterTemplate }}
{{- with .Values.pod.imagePullSecrets }}
{{- $template = merge $template (dict "pod" (dict "imagePullSecrets" .)) }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
  {{- with $plane.serviceAccountAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
rules:
  - apiGroups: [engramdb.io]
    resources: [engramclusters]
    verbs: [get, list, create, patch, delete]
  # The management password, and backup keys.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, delete]
  # The authority's certificate, and the inventory.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, delete]
  # DeleteCluster waits for the end of the pods, then deletes their volumes.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # ReadNodeLog.
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
data:
  cluster-template.json: {{ toJson $template | toJson }}
  {{- with $plane.nodeTypes }}
  node-types.conf: {{ toJson . }}
  {{- end }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
  annotations:
    # It has the backup keys, and the clusters outlive the release too.
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $plane.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ quote $plane.storage }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "engram.selector" . | nindent 4 }}
    app.kubernetes.io/component: control-plane
  ports:
    - {name: api, port: 8600, targetPort: 8600}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
spec:
  # One process holds the store.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "engram.selector" . | nindent 6 }}
      app.kubernetes.io/component: control-plane
  template:
    metadata:
      {{- include "engram.podMetadata" (list . "control-plane") | nindent 6 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "engram.podSettings" (list . $userIds) | nindent 6 }}
      containers:
        - name: control-plane
          {{- include "engram.containerSettings" . | nindent 10 }}
          args:
            - serve
            - --dir=/var/lib/engram/control
            - --bind=0.0.0.0
            - --provisioner=kubernetes
            - --namespace={{ .Release.Namespace }}
            - --cluster-domain={{ .Values.clusterDomain }}
            - --cluster-template=/etc/engram/control/cluster-template.json
            {{- $flags := dict "cluster-image" (include "engram.image" .) "backup-store" $plane.backupStore }}
            {{- $flags = merge $flags (dict "store-secret" $plane.credentialsSecret "region" $plane.region) }}
            {{- $flags = merge $flags (dict "s3-endpoint" $plane.s3Endpoint "sns-endpoint" $plane.snsEndpoint) }}
            {{- $flags = merge $flags (dict "oidc-issuer" $oidc.issuer "public-url" $oidc.publicUrl "oidc-client-id" $oidc.clientId) }}
            {{- $flags = merge $flags (dict "oidc-groups-claim" $oidc.groupsClaim "oidc-name-claim" $oidc.nameClaim) }}
            {{- range $flag, $value := $flags }}
            {{- if $value }}
            - {{ include "engram.literal" (printf "--%s=%s" $flag $value) }}
            {{- end }}
            {{- end }}
            {{- range $flag, $values := dict "oidc-admin-group" $oidc.adminGroups "oidc-read-only-group" $oidc.readOnlyGroups "oidc-scope" $oidc.scopes }}
            {{- range $values }}
            - {{ include "engram.literal" (printf "--%s=%s" $flag .) }}
            {{- end }}
            {{- end }}
            {{- if $oidc.clientSecretName }}
            - --oidc-client-secret-file=/etc/engram/oidc-secret/client-secret
            {{- end }}
            {{- if $oidc.caConfigMap }}
            - --oidc-ca=/etc/engram/oidc-ca/ca.crt
            {{- end }}
            {{- if $plane.nodeTypes }}
            - --node-types=/etc/engram/control/node-types.conf
            {{- end }}
            {{- if $plane.tlsSecret }}
            - --tls-cert=/etc/engram/tls/tls.crt
            - --tls-key=/etc/engram/tls/tls.key
            {{- end }}
          {{- with $plane.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          env:
            - name: ENGRAM_JAVA_OPTS
              value: {{ include "engram.literal" .Values.pod.javaOptions }}
            # The template is read at the start, so a change must replace the pod.
            - name: CLUSTER_TEMPLATE_SHA256
              value: {{ toJson $template | sha256sum | quote }}
          ports:
            - {name: api, containerPort: 8600}
          # The Service sends requests to a terminating pod for some seconds.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          readinessProbe:
            tcpSocket: {port: 8600}
            periodSeconds: 2
          resources:
            {{- toYaml $plane.resources | nindent 12 }}
          volumeMounts:
            - {name: state, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/control}
            - {name: tmp, mountPath: /tmp}
            {{- if $plane.tlsSecret }}
            - {name: tls, mountPath: /etc/engram/tls}
            {{- end }}
            {{- if $oidc.clientSecretName }}
            - {name: oidc-secret, mountPath: /etc/engram/oidc-secret}
            {{- end }}
            {{- if $oidc.caConfigMap }}
            - {name: oidc-ca, mountPath: /etc/engram/oidc-ca}
            {{- end }}
      volumes:
        - {name: state, persistentVolumeClaim: {claimName: {{ $name }}}}
        - {name: config, configMap: {name: {{ $name }}}}
        - {name: tmp, emptyDir: {}}
        {{- with $oidc.clientSecretName }}
        - {name: oidc-secret, secret: {secretName: {{ quote . }}, defaultMode: {{ ternary "0440" "0444" (eq $userIds "Fixed") }}}}
        {{- end }}
        {{- with $oidc.caConfigMap }}
        - {name: oidc-ca, configMap: {name: {{ quote . }}}}
        {{- end }}
        {{- with $plane.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: {{ ternary "0440" "0444" (eq $userIds "Fixed") }}}}
        {{- end }}
{{- end }}
