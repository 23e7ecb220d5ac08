#!/usr/bin/env bash
# Quick start: builds a node, starts it, sends and receives real messages through it, and leaves it running.
set -euo pipefail

usage() {
  cat << EOF
Usage: installer/quickstart.sh [--exit]

Builds a Waystation node, starts it with its defaults (name server and broker on this machine alone), sends and
receives messages through it with the Apache RocketMQ client and with JMS, and leaves it running until Ctrl-C.

  --exit   stop the node at the end instead, and exit 0 if everything worked
EOF
}

leave=no
for argument in "$@"; do
  case $argument in
    --exit) leave=yes ;;
    -h | --help) usage && exit 0 ;;
    *) echo "quickstart: unknown argument $argument" >&2 && usage >&2 && exit 2 ;;
  esac
done

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$root"
work=installer/target/quickstart
home=$work/home
node=

say() { printf '%s\n' "$*"; }
fail() {
  printf 'quickstart: %s\n' "$*" >&2
  exit 1
}

# --- what must be there first -----------------------------------------------------------------------------------

is_jdk_25() {
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] && grep -q '^JAVA_VERSION="25[".+-]' "$1/release"
}

find_jdk() {
  local javac candidate
  javac=$(command -v javac || true)
  for candidate in "${JAVA_HOME:-}" "${javac:+$(dirname "$(dirname "$(readlink -f "$javac")")")}" \
    /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /opt/java/* /opt/*jdk* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home "${HOME:-}"/.sdkman/candidates/java/*; do
    if [ -n "$candidate" ] && is_jdk_25 "$candidate"; then
      jdk=$(readlink -f "$candidate")
      return 0
    fi
  done
  return 1
}

jdk=
find_jdk || fail "A JDK 25 is needed and none was found (JAVA_HOME, PATH, /usr/lib/jvm and the like):" \
  "get one from https://adoptium.net or your distribution and start again."
export JAVA_HOME=$jdk
command -v mvn > /dev/null || mvn() { ./mvnw "$@"; }
maven=$(mvn -version 2> /dev/null | sed -n 's/.*Apache Maven \([0-9]*\.[0-9]*\).*/\1/p' | head -n 1)
case $maven in
  [4-9].* | [1-9][0-9].* | 3.[1-9][0-9]) ;;
  '') fail "'mvn -version' does not work: run it, or './mvnw -version' if Maven is not installed, to see why." ;;
  *) fail "Maven 3.10 or newer is needed, and 'mvn' is $maven: get a newer one from https://maven.apache.org." ;;
esac

# --- build ------------------------------------------------------------------------------------------------------

mkdir -p "$work"
say "Waystation quick start"
say "  1. builds the node with Maven $maven and $jdk"
say "     (about three minutes on two cores; longer the first time, because Maven downloads about 200 MB)"
say "  2. starts it, 3. sends and receives messages, 4. shows how your own client connects"
say "All files are created below $root/installer/target; the node's data is in $home"
say
say "1. Building, without tests (log: $work/build.log)"
began=$SECONDS
if ! mvn -q -B -ntp package -Dquick -T1C -pl installer,installer/quickstart -am > "$work/build.log" 2>&1; then
  tail -n 30 "$work/build.log" >&2
  fail "The build failed; all of its output is in $work/build.log"
fi
say "   done in $((SECONDS - began)) s"

# --- start ------------------------------------------------------------------------------------------------------

is_free() { ! (exec 3<> "/dev/tcp/127.0.0.1/$1") 2> /dev/null; }

# Sets the variable $1 to the first free port from $2 on that is not $3.
choose_port() {
  local port=$2
  until [ "$port" != "$3" ] && is_free "$port"; do
    port=$((port + 1))
    [ "$port" -lt $(($2 + 100)) ] || fail "No free port from $2 to $port"
  done
  [ "$port" = "$2" ] || say "   port $2 is in use: using $port"
  printf -v "$1" '%s' "$port"
}

stop_node() {
  if [ -n "$node" ] && kill -TERM "$node" 2> /dev/null; then
    say "Stopping the node"
    wait "$node" || say "The node exited with code $?; see $home/log/waystation.log"
  fi
  node=
}
trap stop_node EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

say "2. Starting the node (log: $home/log/waystation.log)"
choose_port nameserver 9876 0
choose_port broker 10911 "$nameserver"
began=$SECONDS
: > "$work/node.out"
installer/target/waystation/bin/waystation run --home "$home" \
  -D nameserver.port="$nameserver" -D broker.port="$broker" > "$work/node.out" 2>&1 &
node=$!
until grep -q '^READY ' "$work/node.out"; do
  if ! kill -0 "$node" 2> /dev/null; then
    code=0
    wait "$node" || code=$?
    node=
    cat "$work/node.out" >&2
    [ "$code" != 3 ] || fail "A node of this quick start is still running: stop it first (Ctrl-C where it runs)."
    fail "The node did not start (exit code $code)"
  fi
  [ $((SECONDS - began)) -lt 60 ] || fail "The node is not ready after 60 s; see $home/log/waystation.log"
  sleep 0.1
done
ready=$(grep '^READY ' "$work/node.out")
say "   $ready"
case $ready in
  *' nameserver='*' broker='*) ;;
  *) fail "The node runs without a name server or broker; see $home/log/waystation.log" ;;
esac

# --- use --------------------------------------------------------------------------------------------------------

address=127.0.0.1:$nameserver
# The flag avoids a bug of JDKs before 25.0.5.1 (see bin/waystation), and costs these short runs nothing.
java=("$jdk/bin/java" -XX:-UseBASE64Intrinsics)
say "3. Sending and receiving with the Apache RocketMQ Java client"
"${java[@]}" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Duser.home="$work" \
  -cp "installer/quickstart/target/classes:installer/quickstart/target/lib/*" \
  io.waystation.quickstart.Main "$address" QuickStart 2> "$work/client.err" || {
  cat "$work/client.err" >&2
  fail "Sending or receiving failed; the node's log is $home/log/waystation.log"
}

say "   ... and with JMS (see docs/tasks/jms.md)"
provider=(installer/target/waystation/clients/waystation-jms-javax-*.jar)
"${java[@]}" -cp "installer/quickstart/target/classes:${provider[0]}:installer/quickstart/target/lib/*" \
  io.waystation.quickstart.JmsExample "waystation://$address" ||
  fail "Sending or receiving with JMS failed; the node's log is $home/log/waystation.log"

say "4. Your own client: any RocketMQ client (remoting protocol), for example in Java"
cat << EOF

     <dependency>
       <groupId>org.apache.rocketmq</groupId>
       <artifactId>rocketmq-client</artifactId>
       <version>5.5.0</version>
     </dependency>

     DefaultMQProducer producer = new DefaultMQProducer("my-producers");
     producer.setNamesrvAddr("$address");
     producer.start();
     producer.send(new Message("MyTopic", "Hello".getBytes(StandardCharsets.UTF_8)));

     DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("my-consumers");
     consumer.setNamesrvAddr("$address");
     consumer.subscribe("MyTopic", "*");
     consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
         messages.forEach(message -> System.out.println(new String(message.getBody())));
         return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
     });
     consumer.start();

   The source of what was just run: installer/quickstart/src/main/java
EOF

if [ "$leave" = yes ]; then
  kill -TERM "$node"
  code=0
  wait "$node" || code=$?
  node=
  [ "$code" = 0 ] || fail "The node exited with code $code; see $home/log/waystation.log"
  say "Stopped. To run it again: installer/quickstart.sh"
  exit 0
fi
say
console=$(sed -n 's/.* console=\([^ ]*\).*/\1/p' <<< "$ready")
if [ -n "$console" ]; then
  # There is no code once the first user exists.
  if setup=$(installer/target/waystation/bin/waystation setup-code --home "$home" 2> /dev/null); then
    say "5. Open the console, and choose a password: ${console%/}/setup#$setup"
  else
    say "5. Open the console: $console"
  fi
fi
say "The node is running. Press Ctrl-C to stop it."
code=0
wait "$node" || code=$?
node=
fail "The node exited unexpectedly with code $code; see $home/log/waystation.log"
