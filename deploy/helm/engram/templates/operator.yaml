apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "engram.operator" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "engram.operator" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "engram.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.operator.replicas }}
  selector:
    matchLabels:
      {{- include "engram.selector" . | nindent 6 }}
      app.kubernetes.io/component: operator
  template:
    metadata:
      {{- include "engram.podMetadata" (list . "operator") | nindent 6 }}
    spec:
      serviceAccountName: {{ include "engram.operator" . }}
      {{- include "engram.podSettings" (list . (include "engram.userIds" .)) | nindent 6 }}
      containers:
        - name: operator
          {{- include "engram.containerSettings" . | nindent 10 }}
          args: [operator]
          env:
            - name: ENGRAM_IMAGE
              value: {{ include "engram.literal" (include "engram.image" .) }}
            - name: ENGRAM_OPERATOR_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: ENGRAM_OPERATOR_LEASE
              value: {{ include "engram.lease" . | quote }}
            {{- with .Values.image.architecture }}
            - name: ENGRAM_IMAGE_ARCHITECTURE
              value: {{ quote . }}
            {{- end }}
            - name: ENGRAM_POD_USER_IDS
              value: {{ include "engram.userIds" . | quote }}
            - name: ENGRAM_WATCH_NAMESPACES
              value: {{ join "," .Values.watchNamespaces | quote }}
            - name: ENGRAM_CLUSTER_DOMAIN
              value: {{ .Values.clusterDomain | quote }}
            - name: ENGRAM_JAVA_OPTS
              value: {{ include "engram.literal" .Values.pod.javaOptions }}
          ports:
            - {name: health, containerPort: 8080}
          startupProbe:
            httpGet: {path: /health/live, port: 8080}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health/live, port: 8080}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            {{- toYaml .Values.operator.resources | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
