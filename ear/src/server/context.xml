<?xml version="1.0" encoding="UTF-8"?>
<!-- Defaults of both applications. The server would keep each class file that it has loaded: 8 MB. -->
<Context cachingAllowed="false"/>
