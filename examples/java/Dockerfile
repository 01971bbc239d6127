FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /build
# The first run has no sources. Its downloads stay in the cache until pom.xml changes.
COPY pom.xml .
RUN mvn -B -q package
COPY src src
RUN mvn -B -q package

FROM eclipse-temurin:25-jre
WORKDIR /app
COPY --from=build /build/target/payara-micro.jar .
COPY hazelcast.yaml .
COPY --from=build /build/target/cart.war .
USER 65534
# No shell in between: the JVM gets the stop signal.
CMD ["java", "-jar", "payara-micro.jar", "--deploy", "cart.war", "--contextroot", "/", "--secretsdir", "/run/secrets", \
  "--hzconfigfile", "hazelcast.yaml", "--shutdowngrace", "5000", "--disablephonehome"]
