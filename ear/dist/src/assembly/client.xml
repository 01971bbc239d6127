<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>client</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <fileSets>
    <fileSet>
      <directory>${stage}/client</directory>
      <outputDirectory/>
      <includes>
        <include>bin/**</include>
        <include>share/${example.programs}</include>
        <include>share/${example.cert}</include>
        <include>share/${example.tunnel}</include>
      </includes>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${stage}/client</directory>
      <outputDirectory/>
      <excludes>
        <exclude>bin/**</exclude>
        <exclude>share/${example.programs}</exclude>
        <exclude>share/${example.cert}</exclude>
        <exclude>share/${example.tunnel}</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
