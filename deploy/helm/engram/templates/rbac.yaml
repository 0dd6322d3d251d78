{{/* A role for the operator and its binding. Without a namespace, both are cluster-wide. */}}
{{- define "engram.grant" }}
{{- $kind := ternary "Role" "ClusterRole" (not (empty .namespace)) }}
{{- $account := include "engram.operator" .root }}
{{- $metadata := dict "name" (printf "%s:%s:%s" .root.Release.Namespace $account .purpose) }}
{{- $_ := set $metadata "labels" (include "engram.labels" .root | fromYaml) }}
{{- with .namespace }}{{ $_ := set $metadata "namespace" . }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  {{- include (print "engram.rules." .purpose) . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ quote $metadata.name }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote $account }}, namespace: {{ quote .root.Release.Namespace }}}
{{- end }}

{{- define "engram.rules.clusters" -}}
- {apiGroups: [engramdb.io], resources: [engramclusters], verbs: [get, list, watch, patch]}
- {apiGroups: [engramdb.io], resources: [engramclusters/status], verbs: [patch]}
- {apiGroups: [apps], resources: [statefulsets], verbs: [get, list, create, patch, delete]}
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [list]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, list, create, patch, delete]}
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create, patch, delete]}
- {apiGroups: [""], resources: [pods], verbs: [get, list, create, delete]}
- {apiGroups: [""], resources: [pods/status], verbs: [patch]}
- {apiGroups: [""], resources: [pods/eviction, events], verbs: [create]}
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, create, patch, delete]}
- {apiGroups: [""], resources: [services], verbs: [get, create, patch, delete]}
- {apiGroups: [""], resources: [configmaps], verbs: [get, create, update, patch, delete]}
- {apiGroups: [""], resources: [secrets], verbs: [get, create, update, delete]}
{{- end }}

{{- define "engram.rules.lease" -}}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: {{ list (include "engram.lease" .root) "engram-operator" | uniq | toJson }}, verbs: [get, update, patch]}
{{- end }}

{{- define "engram.rules.zones" -}}
- {apiGroups: [""], resources: [nodes], verbs: [list]}
{{- end }}

{{- if .Values.rbac.create }}
{{- range .Values.watchNamespaces | default (list "") }}
{{- include "engram.grant" (dict "root" $ "purpose" "clusters" "namespace" .) }}
{{- end }}
{{- include "engram.grant" (dict "root" . "purpose" "lease" "namespace" .Release.Namespace) }}
{{- if .Values.rbac.listNodes }}
{{- include "engram.grant" (dict "root" . "purpose" "zones") }}
{{- end }}
{{- end }}
