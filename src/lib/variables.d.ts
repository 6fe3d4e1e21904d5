/** The environment variables that drill reads, besides `HOME`, `PATH` and `TERM`. The reference lists them from here. */
interface Variables {
  /** The members, if no flag names the cluster */
  ETCDCTL_ENDPOINTS?: string | undefined;
  /** Default for `--discovery-srv` */
  ETCDCTL_DISCOVERY_SRV?: string | undefined;
  /** Default for `--cacert` */
  ETCDCTL_CACERT?: string | undefined;
  /** Default for `--cert` */
  ETCDCTL_CERT?: string | undefined;
  /** Default for `--key` */
  ETCDCTL_KEY?: string | undefined;
  /** `true` is the same as `--insecure-skip-tls-verify` */
  ETCDCTL_INSECURE_SKIP_TLS_VERIFY?: string | undefined;
  /** Default for `--user`, as `NAME` or `NAME:PASSWORD` */
  ETCDCTL_USER?: string | undefined;
  /** The password of `--user` */
  ETCDCTL_PASSWORD?: string | undefined;
  /** The password of the user in a cluster file. For `--user`, it overrides `ETCDCTL_PASSWORD` */
  DRILL_PASSWORD?: string | undefined;
  /** The address of the webhook to which `backup` and `rehearse` report a failure */
  DRILL_WEBHOOK?: string | undefined;
  /** The folder in which drill unpacks a backup; default `/tmp` */
  TMPDIR?: string | undefined;
  /** If set, drill neither installs nor starts Docker, and installs no system packages */
  DRILL_NO_SETUP?: string | undefined;
  /** How drill spells itself in the commands that it prints. Its launchers set it */
  DRILL_COMMAND?: string | undefined;
  /** The file in which the GitHub action keeps its images; default `~/.cache/etcd-drill/images.tar` */
  DRILL_IMAGES?: string | undefined;
  /** The kubeconfig for members in pods; default `~/.kube/config` */
  KUBECONFIG?: string | undefined;
  /** Without a kubeconfig, drill uses the service account of its pod at this API server */
  KUBERNETES_SERVICE_HOST?: string | undefined;
  /** The port of that API server */
  KUBERNETES_SERVICE_PORT?: string | undefined;
  /** The address of the Docker engine, also `ssh://user@host` */
  DOCKER_HOST?: string | undefined;
  /** The Docker context to use without `DOCKER_HOST` */
  DOCKER_CONTEXT?: string | undefined;
  /** The folder with Docker's contexts, logins and proxies; default `~/.docker` */
  DOCKER_CONFIG?: string | undefined;
  /** If set, connect to the engine with TLS */
  DOCKER_TLS?: string | undefined;
  /** If set, connect to the engine with TLS, and verify its certificate */
  DOCKER_TLS_VERIFY?: string | undefined;
  /** The folder with the certificates for the engine; default that of `DOCKER_CONFIG` */
  DOCKER_CERT_PATH?: string | undefined;
  /** The folder with the socket of a rootless engine */
  XDG_RUNTIME_DIR?: string | undefined;
  /** The folder for drill's cache; default `~/.cache` */
  XDG_CACHE_HOME?: string | undefined;
  /** The proxy for image builds and webhooks with `https`; also in lower case */
  HTTPS_PROXY?: string | undefined;
  /** The proxy for image builds and webhooks with `http`; also in lower case */
  HTTP_PROXY?: string | undefined;
  /** Hosts to reach without a proxy; also in lower case */
  NO_PROXY?: string | undefined;
  /** If set, a run that could not start writes its reports, too */
  CI?: string | undefined;
  /** `true` adds GitHub annotations to the default reporters */
  GITHUB_ACTIONS?: string | undefined;
  /** The file to which the `github` reporter appends the job summary */
  GITHUB_STEP_SUMMARY?: string | undefined;
  /** On GitHub, the seed that all shards of a pipeline share */
  GITHUB_RUN_ID?: string | undefined;
  /** The same on GitLab */
  CI_PIPELINE_ID?: string | undefined;
  /** The same on Buildkite */
  BUILDKITE_BUILD_NUMBER?: string | undefined;
  /** The same on Jenkins, by the build number at its end */
  BUILD_TAG?: string | undefined;
  /** If set, print no colors */
  NO_COLOR?: string | undefined;
  /** Print colors also without a terminal, unless it is `0` */
  FORCE_COLOR?: string | undefined;
  /** If set, `gameday schedule` cannot tell the time zone that cron uses */
  TZ?: string | undefined;
}

declare namespace NodeJS {
  interface ProcessEnv extends Variables {}
}
