{{/* The name of the Service that applications use, and the prefix of all other names. */}}
{{- define "waystation.name" -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) -}}
{{- fail "The release's name must begin with a letter, and have at most 40 letters, digits and hyphens" -}}
{{- end -}}
{{ .Release.Name }}
{{- end }}

{{- define "waystation.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "waystation.host" -}}
{{ include "waystation.name" . }}.{{ include "waystation.domain" . }}
{{- end }}

{{/* What follows a pod's name in its DNS name. */}}
{{- define "waystation.nodeDomain" -}}
{{ include "waystation.name" . }}-nodes.{{ include "waystation.domain" . }}
{{- end }}

{{/* Joins a pattern for each of the three nodes. The pattern names the pod as NODE, and its DNS name as HOST. */}}
{{- define "waystation.eachNode" -}}
{{- $entries := list -}}
{{- range $index := until 3 -}}
{{- $node := printf "%s-%d" (include "waystation.name" $.root) $index -}}
{{- $host := printf "%s.%s" $node (include "waystation.nodeDomain" $.root) -}}
{{- $entries = append $entries ($.pattern | replace "NODE" $node | replace "HOST" $host) -}}
{{- end -}}
{{ join .separator $entries }}
{{- end }}

{{- define "waystation.secret" -}}
{{ .Values.existingSecret | default (include "waystation.name" .) }}
{{- end }}

{{- define "waystation.nodeLabels" -}}
app.kubernetes.io/name: waystation
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: node
{{- end }}

{{- define "waystation.balancerLabels" -}}
app.kubernetes.io/name: waystation
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: load-balancer
{{- end }}

{{/* Prints "true" unless a value is false. After 'helm upgrade --reuse-values', the values that the installed chart lacked are missing. */}}
{{- define "waystation.unlessFalse" -}}
{{ if ne (toString .) "false" }}true{{ end }}
{{- end }}

{{/* The parts of a pod's specification that nodes and balancers share. */}}
{{- define "waystation.placement" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .root.Values.serviceAccountName }}
serviceAccountName: {{ . | quote }}
{{- end }}
{{- with .root.Values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
nodeSelector: {{ toJson .root.Values.nodeSelector }}
tolerations: {{ toJson .root.Values.tolerations }}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- .labels | nindent 8 }}
{{- end }}

{{- define "waystation.containerSecurity" -}}
readOnlyRootFilesystem: true
allowPrivilegeEscalation: false
capabilities: {drop: [ALL]}
{{- end }}

{{/* As 'waystation cluster load-balancer --haproxy' writes it, but following the pods' changing addresses. */}}
{{- define "waystation.haproxy" -}}
{{- $server := printf "resolvers pods on-marked-down shutdown-sessions init-addr libc,none%s" (ternary " send-proxy-v2" "" (ne .Values.trustedProxies "")) -}}
global
    log stdout format raw daemon notice
    # A container may allow so many files that HAProxy would run out of memory.
    fd-hard-limit 50000
    # A stopping process checks no node, and would keep clients on a failed master.
    hard-stop-after 1s

resolvers pods
    parse-resolv-conf
    hold valid 1s
    # Keep the last addresses while DNS fails.
    hold timeout 24d
    hold refused 24d
    hold other 24d

defaults
    mode tcp
    log global
    balance roundrobin
    option redispatch
    timeout connect 1s
    timeout check {{ max 1000 .Values.failureDetectionMs }}ms
    timeout client 10m
    timeout server 10m

listen g1
    {{- include "waystation.bind" 10911 | nindent 4 }}
    tcp-request inspect-delay 1s
    tcp-request content accept if { nbsrv(g1) gt 0 }
    tcp-request content accept if WAIT_END
    option httpchk GET /health/master/g1
    default-server check inter 250ms fall 2 rise 1 {{ $server }}
    {{ include "waystation.eachNode" (dict "root" . "pattern" "server NODE HOST:10911" "separator" "\n    ") }}

frontend health
    mode http
    {{- include "waystation.bind" 8404 | nindent 4 }}
    http-request return status 503 if { path /health/master } { nbsrv(g1) eq 0 }
    http-request return status 200
{{- end }}

{{- define "waystation.bind" -}}
.if defined(IPV6)
bind :::{{ . }} v4v6
.else
bind :{{ . }}
.endif
{{- end }}
