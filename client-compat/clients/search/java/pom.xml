<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.engramdb</groupId>
    <artifactId>engram</artifactId>
    <version>0.5.0</version>
    <relativePath>../../../../pom.xml</relativePath>
  </parent>
  <artifactId>search-clients</artifactId>
  <packaging>pom</packaging>
  <description>Resolves one class path per program, because each needs another Jedis; not a module of the build</description>

  <profiles>
    <profile>
      <id>JedisSearch</id>
      <dependencies>
        <dependency>
          <groupId>redis.clients</groupId>
          <artifactId>jedis</artifactId>
          <version>${jedis.version}</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>SpringAiSearch</id>
      <dependencies>
        <dependency>
          <groupId>org.springframework.ai</groupId>
          <artifactId>spring-ai-redis-store</artifactId>
          <version>2.0.0</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>LangChain4jSearch</id>
      <dependencies>
        <dependency>
          <groupId>dev.langchain4j</groupId>
          <artifactId>langchain4j-community-redis</artifactId>
          <version>1.13.0-beta23</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>RedisOmAutoComplete</id>
      <dependencies>
        <dependency>
          <groupId>com.redis.om</groupId>
          <artifactId>redis-om-spring</artifactId>
          <version>2.0.7</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
