# Build the example first, as clients/java/README.md describes. Then run:
#   docker build -t incumbent-quarkus-example examples/quarkus
ARG JVM_IMAGE=docker.io/library/eclipse-temurin:25-jre

FROM ${JVM_IMAGE}
COPY target/quarkus-app/ /app/
USER 2000
ENTRYPOINT ["java", "-Xmx64m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", "/app/quarkus-run.jar"]
