# Run in the directory of an unpacked archive:
#   docker build -t millrace .
#   docker run -p 127.0.0.1:9092:9092 -p 127.0.0.1:8083:8083 -v millrace:/var/lib/millrace millrace
# compose.yaml and helm/ run a cluster from this image. The former keeps its settings in /var/lib/millrace-etc.
FROM eclipse-temurin:25-jre
RUN useradd --system --user-group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin millrace \
    && install -d -m 0700 -o millrace -g millrace /var/lib/millrace /var/lib/millrace-etc
# .dockerignore leaves out data and configuration. LICENSE, NOTICE and licenses/ must accompany the libraries.
COPY . /opt/millrace
# An AOT cache works only with the JVM that recorded it, so record a new one.
RUN ln -s /opt/millrace/bin/millrace /usr/local/bin/millrace && rm -rf /opt/millrace/cache && millrace record-start
USER millrace
ENV MILLRACE_DATA=/var/lib/millrace
VOLUME /var/lib/millrace
EXPOSE 9092 8083
ENTRYPOINT ["millrace"]
# Access is controlled by how the ports are published. The advertised address is the one that clients on the host use.
CMD ["start", "--listen", "0.0.0.0:9092", "--http", "0.0.0.0:8083", "--set", "advertised.listen=localhost:9092", "--set", "allow.anonymous=true"]
