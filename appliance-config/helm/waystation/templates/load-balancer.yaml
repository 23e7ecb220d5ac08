{{- if .Values.loadBalancer.enabled }}
{{- $name := printf "%s-master" (include "waystation.name" .) }}
{{- $labels := include "waystation.balancerLabels" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
data:
  haproxy.cfg: |
    {{- include "waystation.haproxy" . | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations:
        checksum/configuration: {{ include "waystation.haproxy" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "waystation.placement" (dict "root" . "labels" $labels) | nindent 6 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- $labels | nindent 20 }}
      securityContext:
        runAsNonRoot: true
        {{- if include "waystation.unlessFalse" .Values.fixedUserIds }}
        runAsUser: 99
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: haproxy
          image: {{ .Values.loadBalancer.image | quote }}
          command:
            - sh
            - -c
            - if [ -e /proc/net/if_inet6 ]; then export IPV6=1; fi; exec haproxy -W -db -f /run/waystation/haproxy/haproxy.cfg
          securityContext: {{- include "waystation.containerSecurity" . | nindent 12 }}
          resources: {{ .Values.loadBalancer.resources | default (dict "requests" (dict "cpu" "100m" "memory" "128Mi")) | toJson }}
          ports:
            - {name: broker, containerPort: 10911}
            - {name: health, containerPort: 8404}
          # A new pod replaces an old one only once a master has accepted its configuration.
          startupProbe:
            httpGet: {path: /health/master, port: health}
            initialDelaySeconds: 3
            periodSeconds: 2
            failureThreshold: 43200
          readinessProbe:
            httpGet: {path: /health, port: health}
            periodSeconds: 2
          volumeMounts:
            - {name: configuration, mountPath: /run/waystation/haproxy, readOnly: true}
      volumes:
        - {name: configuration, configMap: {name: {{ $name }}}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
spec:
  ipFamilyPolicy: PreferDualStack
  selector: {{- $labels | nindent 4 }}
  ports:
    - {name: broker, port: 10911}
    # RocketMQ's clients may use a broker's port minus 2.
    - {name: broker-vip, port: 10909, targetPort: 10911}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
{{- end }}
