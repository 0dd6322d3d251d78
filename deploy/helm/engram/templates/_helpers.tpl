{{- define "engram.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "engram.operator" -}}
{{ .Release.Name }}-operator
{{- end }}

{{/* A role that the user grants may permit only the Lease of earlier versions. */}}
{{- define "engram.lease" -}}
{{ .Values.operator.leaseName | default (ternary (include "engram.operator" .) "engram-operator" (not (empty .Values.rbac.create))) }}
{{- end }}

{{/* Fixed or Platform. OpenShift admits only the ids that it assigns itself. */}}
{{- define "engram.userIds" -}}
{{- $detected := ternary "Platform" "Fixed" (.Capabilities.APIVersions.Has "security.openshift.io/v1") -}}
{{ .Values.pod.userIds | default $detected }}
{{- end }}

{{- define "engram.selector" -}}
app.kubernetes.io/name: engram
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "engram.labels" -}}
{{ include "engram.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The metadata of a pod that may reach all clusters. Takes (list $ COMPONENT). */}}
{{- define "engram.podMetadata" -}}
{{- $root := first . -}}
{{- $own := dict "app.kubernetes.io/component" (last .) "engramdb.io/manager" "true" -}}
labels:
  {{- merge $own (include "engram.labels" $root | fromYaml) $root.Values.pod.labels | toYaml | nindent 2 }}
{{- with $root.Values.pod.annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The fields of a pod's spec that all of the chart's pods share. Takes (list $ USER_IDS). */}}
{{- define "engram.podSettings" -}}
{{- $values := (first .).Values -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- if eq (last .) "Fixed" }}
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- $nodes := deepCopy (default (dict) $values.pod.nodeSelector) }}
{{- if has $values.image.architecture (list "amd64" "arm64") }}
{{- $nodes = merge $nodes (dict "kubernetes.io/arch" $values.image.architecture) }}
{{- end }}
{{- with $nodes }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- range $field := list "tolerations" "affinity" "priorityClassName" }}
{{- with get $values.pod $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- with $values.pod.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The fields that all of the chart's containers share. */}}
{{- define "engram.containerSettings" -}}
image: {{ include "engram.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Quotes an argument or a variable's value, and keeps the kubelet from expanding $(NAME). */}}
{{- define "engram.literal" -}}
{{ . | toString | replace "$" "$$" | toJson }}
{{- end }}
